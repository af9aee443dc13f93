package drivers

import (
	"bufio"
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/smtp"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/ncruces/go-sqlite3"
	amqp "github.com/rabbitmq/amqp091-go"
	goredis "github.com/redis/go-redis/v9"
	"github.com/twmb/franz-go/pkg/kgo"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// place is the table, collection or queue that clients write to.
const place = "orders"

// client is as much of a service as the suite needs. Each call has a connection of its own.
type client struct {
	prepare func(ctx context.Context, url string) error        // creates the place; may be nil
	write   func(ctx context.Context, url string, n int) error // adds the n-th thing to it, and waits for the answer
	service string                                             // its variable in services, if it is one
	repeats bool                                               // the store takes the same write twice
}

// services is a target file for the drivers that need one.
const services = `version: 6
start: {command: ["true"]}
request: {path: /pay}
calls: {SHOP_URL: {answers: [{request: POST /orders}], once: [POST /orders]}}
mail: {env: SMTP_URL, may_be: lost, once: [orders]}
`

var clients = map[string]client{
	"postgres": sqlClient(inPostgres),
	"mysql":    sqlClient(inMySQL),
	"sqlite":   sqlClient(inSQLite),
	"redis":    {write: toRedis},
	"mongodb":  {write: toMongo},
	"calls":    {write: call, service: "SHOP_URL"},
	"mail":     {write: mail, service: "SMTP_URL", repeats: true},
	"rabbitmq": {write: toRabbitMQ, repeats: true},
	"kafka":    {write: toKafka, repeats: true},
	"nats":     {write: toNATS, repeats: true},
	"sqs":      {prepare: createQueue, write: toSQS},
}

func sqlClient(execute func(ctx context.Context, url, sql string) error) client {
	return client{
		prepare: func(ctx context.Context, url string) error {
			return execute(ctx, url, "CREATE TABLE "+place+" (n int PRIMARY KEY)")
		},
		write: func(ctx context.Context, url string, n int) error {
			return execute(ctx, url, fmt.Sprintf("INSERT INTO %s VALUES (%d)", place, n))
		},
	}
}

func inPostgres(ctx context.Context, url, sql string) error {
	conn, err := pgx.Connect(ctx, url)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, sql)
	return err
}

func inMySQL(ctx context.Context, address, statement string) error {
	u, err := url.Parse(address)
	if err != nil {
		return err
	}
	db, err := sql.Open("mysql", fmt.Sprintf("%s@tcp(%s)%s", u.User, u.Host, u.Path))
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.ExecContext(ctx, statement)
	return err
}

func inSQLite(_ context.Context, folder, sql string) error {
	db, err := sqlite3.Open(filepath.Join(folder, "shop.db"))
	if err != nil {
		return err
	}
	defer db.Close()
	return db.Exec(sql)
}

func toRedis(ctx context.Context, url string, n int) error {
	o, err := goredis.ParseURL(url)
	if err != nil {
		return err
	}
	c := goredis.NewClient(o)
	defer c.Close()
	return c.Set(ctx, fmt.Sprint(place, ":", n), n, 0).Err()
}

func toMongo(ctx context.Context, url string, n int) error {
	c, err := evidence.OpenMongo(url)
	if err != nil {
		return err
	}
	defer c.Disconnect(ctx)
	_, err = c.Database("shop").Collection(place).InsertOne(ctx, bson.M{"_id": n})
	return err
}

func toRabbitMQ(ctx context.Context, url string, n int) error {
	conn, err := amqp.Dial(url)
	if err != nil {
		return err
	}
	defer conn.Close()
	channel, err := conn.Channel()
	if err != nil {
		return err
	}
	if _, err := channel.QueueDeclare(place, true, false, false, false, nil); err != nil {
		return err
	}
	if err := channel.Confirm(false); err != nil {
		return err
	}
	confirmation, err := channel.PublishWithDeferredConfirm("", place, false, false, amqp.Publishing{Body: fmt.Append(nil, n)})
	if err != nil {
		return err
	}
	if taken, err := confirmation.WaitContext(ctx); !taken {
		return cmp.Or(err, errors.New("the broker has not taken the message"))
	}
	return nil
}

func toKafka(ctx context.Context, addr string, n int) error {
	c, err := kgo.NewClient(kgo.SeedBrokers(addr), kgo.AllowAutoTopicCreation(), kgo.DisableIdempotentWrite())
	if err != nil {
		return err
	}
	defer c.Close()
	return c.ProduceSync(ctx, &kgo.Record{Topic: place, Value: fmt.Append(nil, n)}).FirstErr()
}

func toNATS(ctx context.Context, url string, n int) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", url[strings.LastIndexAny(url, "/@")+1:])
	if err != nil {
		return err
	}
	defer conn.Close()
	body := strconv.Itoa(n)
	fmt.Fprintf(conn, "CONNECT {\"verbose\":false}\r\nPUB %s %d\r\n%s\r\nPING\r\n", place, len(body), body)
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		if lines.Text() == "PONG" {
			return nil
		}
	}
	return io.ErrUnexpectedEOF
}

func createQueue(ctx context.Context, url string) error {
	return post(ctx, url, "AmazonSQS.CreateQueue", fmt.Sprintf(`{"QueueName": %q}`, place+".fifo"))
}

func toSQS(ctx context.Context, url string, n int) error {
	return post(ctx, url, "AmazonSQS.SendMessage", fmt.Sprintf(`{"QueueUrl": "%s/000000000000/%s.fifo", "MessageGroupId": "g", "MessageBody": "%d"}`, url, place, n))
}

func call(ctx context.Context, url string, n int) error {
	return post(ctx, url+"/"+place, "", fmt.Sprintf(`{"n": %d}`, n))
}

// post sends JSON. action is for Amazon's protocol.
func post(ctx context.Context, url, action, body string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("Idempotency-Key", fmt.Sprintf("%x", body))
	if req.Close = true; action != "" {
		req.Header.Set("X-Amz-Target", action)
		req.Header.Set("Content-Type", "application/x-amz-json-1.0")
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

func mail(_ context.Context, url string, n int) error {
	text := fmt.Appendf(nil, "Subject: Your %s\r\n\r\nNumber %d\r\n", place, n)
	return smtp.SendMail(strings.TrimPrefix(url, "smtp://"), nil, "shop@example.test", []string{"ada@example.test"}, text)
}

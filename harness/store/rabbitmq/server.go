package rabbitmq

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
)

// server is a RabbitMQ that all testbeds of this program share, because it takes seconds to start. It ends with the
// program, and its folder is removed then.
type server struct {
	started chan struct{} // closed when the following are set
	err     error
	addr    string
	process *process.Process
	folder  *tempdir.Folder

	mu      sync.Mutex // guards the following
	orders  *os.File
	answers *os.File
	lines   *bufio.Reader // of answers
	hosts   int
}

var shared struct {
	sync.Mutex
	server *server
}

// sharedServer returns the server. If there is none, or it has failed, another one begins to start.
func sharedServer() *server {
	shared.Lock()
	defer shared.Unlock()
	if shared.server == nil || shared.server.failed() {
		if shared.server != nil {
			shared.server.remove()
		}
		s := &server{started: make(chan struct{})}
		shared.server = s
		go func() {
			defer close(s.started)
			s.err = s.start()
		}()
	}
	return shared.server
}

func (s *server) failed() bool {
	select {
	case <-s.started:
	default:
		return false
	}
	if s.err != nil {
		return true
	}
	_, ended := s.process.ExitStatus()
	return ended
}

// remove ends what is left of a server that has failed.
func (s *server) remove() {
	if s.process != nil {
		_ = s.process.Kill()
	}
	if s.folder != nil {
		_ = s.folder.Remove()
	}
	_, _ = s.orders.Close(), s.answers.Close()
}

// debianProgram runs as the caller. The one in Debian's PATH changes to the user and the folders of the system's broker.
const debianProgram = "/usr/lib/rabbitmq/bin/rabbitmq-server"

// packaged cannot be unpacked without root: Debian's Erlang works only in its own folder.
var packaged = install.Server{
	Title: "RabbitMQ", Programs: []string{"rabbitmq-server"}, Locate: findProgram,
	Conda: "rabbitmq-server", Brew: "rabbitmq", Debian: []string{"rabbitmq-server"},
}

func findProgram() string {
	for _, name := range []string{debianProgram, "rabbitmq-server"} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	return ""
}

// settings take the port. An impersonator may publish with any user-id, since the proxy replaces the service's log-in.
const settings = `[{rabbit, [
	{tcp_listeners, [{"127.0.0.1", %d}]},
	{default_user_tags, [administrator, impersonator]},
	{disk_free_limit, 0},
	{permit_deprecated_features, #{transient_nonexcl_queues => true, global_qos => true}}
]}].
`

// orderLoop runs in the broker once it has started. It reads orders from descriptor 3, and answers on 4. The same
// functions through rabbitmqctl would take seconds, and need epmd. The monitor that it ends would start epmd.
const orderLoop = `spawn(fun() ->
	catch supervisor:terminate_child(rabbit_sup, rabbit_epmd_monitor_sup),
	Port = open_port({fd, 3, 4}, [{line, 255}, binary, eof]),
	Me = <<"guest">>, All = <<".*">>,
	Do = fun
		(<<"add ", Host/binary>>) ->
			ok = rabbit_vhost:add(Host, Me),
			rabbit_auth_backend_internal:set_permissions(Me, Host, All, All, All, Me);
		(<<"delete ", Host/binary>>) ->
			spawn(rabbit_vhost, delete, [Host, Me]), ok
	end,
	(fun Loop(Answer) ->
		port_command(Port, io_lib:format("~0p~n", [Answer])),
		receive
			{Port, {data, {eol, Order}}} -> Loop(catch Do(Order));
			{Port, eof} -> halt()
		end
	end)(ok)
end)`

const (
	node         = "idemstorm@localhost"
	startsWithin = 3 * time.Minute
	obeysWithin  = time.Minute
)

func (s *server) start() error {
	program, err := packaged.Program(context.Background())
	if err != nil {
		return err
	}
	port, err := loopback.FreePort()
	unused, unusedErr := loopback.FreePort()
	if err := errors.Join(err, unusedErr); err != nil {
		return fmt.Errorf("find ports for RabbitMQ: %w", err)
	}
	if s.folder, err = tempdir.New("idemstorm-rabbitmq-"); err != nil {
		return err
	}
	dir := s.folder.Path
	theirOrders, orders, ordersErr := os.Pipe()
	answers, theirAnswers, answersErr := os.Pipe()
	s.addr, s.orders, s.answers, s.lines = loopback.Addr(port), orders, answers, bufio.NewReader(answers)
	err = errors.Join(ordersErr, answersErr,
		os.WriteFile(filepath.Join(dir, "rabbitmq.config"), fmt.Appendf(nil, settings, port), 0o600),
		os.WriteFile(filepath.Join(dir, "plugins"), []byte("[].\n"), 0o600))
	log := filepath.Join(dir, "log")
	if err == nil {
		s.process, err = process.Start(process.Spec{
			Path: program, Dir: dir, Log: log,
			// A node that has its name from the start registers nowhere, and opens no port for other nodes.
			Args: []string{"-sname", node, "-dist_listen", "false", "-erl_epmd_port", strconv.Itoa(unused), "-eval", orderLoop},
			Start: func(cmd *exec.Cmd) error {
				cmd.Env, cmd.ExtraFiles = environment(program, dir, unused), []*os.File{theirOrders, theirAnswers}
				return cmd.Start()
			},
		})
	}
	_, _ = theirOrders.Close(), theirAnswers.Close()
	if err != nil {
		return fmt.Errorf("start RabbitMQ: %w", err)
	}
	if err := s.awaitAnswer(startsWithin); err != nil {
		_ = s.process.Kill()
		return fmt.Errorf("start RabbitMQ: %w: %s", err, process.End(log))
	}
	return nil
}

// environment has nothing of the user's but PATH, because RabbitMQ also reads names such as CONFIG_FILE and LOGS.
func environment(program, dir string, unusedPort int) []string {
	in := func(name string) string { return filepath.Join(dir, name) }
	return []string{
		"PATH=" + filepath.Dir(program) + string(filepath.ListSeparator) + os.Getenv("PATH"),
		"HOME=" + dir, // takes the cookie
		"LANG=C.UTF-8",
		"ERL_FLAGS=-start_epmd false",
		"ERL_EPMD_PORT=" + strconv.Itoa(unusedPort),
		"ERL_CRASH_DUMP_SECONDS=0",
		"RABBITMQ_NODENAME=" + node,
		"RABBITMQ_CONF_ENV_FILE=" + in("none"),
		"RABBITMQ_CONFIG_FILE=" + in("rabbitmq.config"),
		"RABBITMQ_CONFIG_FILES=" + in("none"),
		"RABBITMQ_ADVANCED_CONFIG_FILE=" + in("none.config"),
		"RABBITMQ_ENABLED_PLUGINS_FILE=" + in("plugins"),
		"RABBITMQ_MNESIA_BASE=" + in("data"),
		"RABBITMQ_LOG_BASE=" + dir,
		"RABBITMQ_LOGS=-",
		// Two schedulers, which sleep when they have no work.
		"RABBITMQ_SERVER_ERL_ARGS=+S 2:2 +SDcpu 1:1 +sbwt none +sbwtdcpu none +sbwtdio none",
	}
}

func (s *server) awaitAnswer(within time.Duration) error {
	_ = s.answers.SetReadDeadline(time.Now().Add(within)) // pipes have deadlines
	switch line, err := s.lines.ReadString('\n'); {
	case errors.Is(err, os.ErrDeadlineExceeded):
		_ = s.process.Kill() // its late answer would be taken for that of the next order
		return fmt.Errorf("it did not answer within %v", within)
	case err != nil:
		return process.ErrExited
	case line != "ok\n":
		return fmt.Errorf("it answered %.200q", line)
	}
	return nil
}

// order has the broker carry out an order of orderLoop. The caller holds mu.
func (s *server) order(verb, host string) error {
	_, err := fmt.Fprintln(s.orders, verb, host)
	if err == nil {
		err = s.awaitAnswer(obeysWithin)
	}
	if err != nil {
		return fmt.Errorf("%s a virtual host of RabbitMQ: %w", verb, err)
	}
	return nil
}

// addHost waits for the server, and makes an empty virtual host.
func (s *server) addHost(ctx context.Context) (host string, err error) {
	defer process.Wait{For: "RabbitMQ", LastLine: func() string { return "" }}.Begin(ctx)()
	select {
	case <-s.started:
	case <-ctx.Done():
		return "", fmt.Errorf("wait for RabbitMQ: %w", context.Cause(ctx))
	}
	if s.err != nil {
		return "", s.err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hosts++
	host = "testbed-" + strconv.Itoa(s.hosts)
	return host, s.order("add", host)
}

func (s *server) deleteHost(host string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.order("delete", host)
}

package record

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// site is an application that draws its own session, token and ids. It is its own store.
type site struct {
	*httptest.Server
	*http.ServeMux
	session, token, cart string
	order                int
	refusal              http.HandlerFunc // of each payment; nil for none

	mu      sync.Mutex
	changes []effect.Change
}

func newSite(t *testing.T, order int) *site {
	s := &site{ServeMux: http.NewServeMux(), session: rand.Text(), token: "/+" + rand.Text(), cart: "42" + rand.Text(), order: order}
	s.HandleFunc("POST /login", func(w http.ResponseWriter, in *http.Request) {
		s.write("sessions")
		http.SetCookie(w, &http.Cookie{Name: "sid", Value: s.session})
		http.Redirect(w, in, "/cart", http.StatusSeeOther)
	})
	s.HandleFunc("GET /cart", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `<html><form action="/carts/%s/order"><input type=hidden name=csrf value="%s">`, s.cart, s.token)
	})
	s.HandleFunc("POST /carts/"+s.cart+"/order", func(w http.ResponseWriter, in *http.Request) {
		if in.FormValue("csrf") == s.token && in.Header.Get("Cookie") == "sid="+s.session {
			s.write("orders")
			fmt.Fprintf(w, `{"id": %d}`, s.order)
		}
	})
	s.HandleFunc("POST /payments", func(w http.ResponseWriter, in *http.Request) {
		body, _ := io.ReadAll(in.Body)
		s.write("visits")
		if s.refusal != nil {
			s.refusal(w, in)
		} else if string(body) == s.payment() {
			s.write("payments")
		}
	})
	s.Server = httptest.NewServer(s.ServeMux)
	t.Cleanup(s.Close)
	return s
}

func (s *site) payment() string { return fmt.Sprintf(`{"cents": 7, "orderId": %d}`, s.order) }

func (s *site) write(table string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changes = append(s.changes, effect.Change{Store: effect.Postgres, Table: table, New: []byte("{}")})
}

func (s *site) watch(context.Context) (*userdata.State, func(bool) []effect.Change, error) {
	take := func(bool) (changes []effect.Change) {
		s.mu.Lock()
		defer s.mu.Unlock()
		changes, s.changes = s.changes, nil
		return changes
	}
	take(false)
	return &userdata.State{}, take, nil
}

func (*site) statements() statements { return statements{} }

func (s *site) addr() string { return s.Listener.Addr().String() }

func (s *site) dial(context.Context) (net.Conn, error) { return net.Dial("tcp", s.addr()) }

// sitting is a person at a site.
type sitting struct {
	*Person
	*http.Client
	recorder *recorder
	relay    *relay
}

func sitAt(t *testing.T, s *site) sitting {
	at := sitting{recorder: newRecorder(s, Names{})}
	at.Person = &Person{File: ClicksFile(filepath.Join(t.TempDir(), "shop.yaml")), Tell: func(string) {}}
	at.relay = at.Person.relay(3000, at.recorder.begin)
	t.Cleanup(at.relay.stop)
	at.Client = clientOf(at.relay, s.addr)
	at.Jar, _ = cookiejar.New(nil)
	return at
}

func (at sitting) post(t *testing.T, path, body string) {
	t.Helper()
	got, err := at.Post("http://localhost:3000"+path, "application/x-www-form-urlencoded", strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	got.Body.Close()
}

func namesOf(kept []*Kept) (names []string) {
	for _, k := range kept {
		names = append(names, k.Name)
	}
	return names
}

func TestClicksAreSavedAsTheyComeAndOnlyForTheirOwner(t *testing.T) {
	s := newSite(t, 7)
	at := sitAt(t, s)
	at.post(t, "/login", "user=buyer")
	at.post(t, "/carts/"+s.cart+"/order", "csrf="+strings.Replace(s.token, "/+", "%2F%2B", 1))
	at.post(t, "/payments", s.payment())
	info, err := os.Stat(at.File)
	ignored, _ := os.ReadFile(filepath.Join(filepath.Dir(at.File), ".gitignore"))
	if err != nil || info.Mode() != 0o600 || !strings.HasSuffix(string(ignored), "\n*\n") {
		t.Fatalf("%v, %v, %q", info, err, ignored)
	}
	expectAllRoutes(t, playAt(t, newSite(t, 12), at.File))
}

func TestAVisitWithoutWorkLeavesTheEarlierClicks(t *testing.T) {
	s := newSite(t, 7)
	first, second := sitAt(t, s), sitAt(t, s)
	second.File = first.File
	first.post(t, "/login", "")
	second.post(t, "/typo", "")
	second.complete(new(second.recorder.result()))
	if saved, err := LoadClicks(first.File, os.Getenv); err != nil || saved.Requests[0].Path != "/login" {
		t.Errorf("%+v, %v", saved, err)
	}
}

func TestAWriteIsKeptAlthoughItsBrowserHasLeft(t *testing.T) {
	s := newSite(t, 7)
	s.HandleFunc("POST /slow", func(http.ResponseWriter, *http.Request) { s.write("orders") })
	at := sitAt(t, s)
	left, leave := context.WithCancel(context.WithValue(t.Context(), heardKey{}, heard{dial: s.dial}))
	leave()
	at.relay.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(left, "POST", "/slow", nil))
	if got := namesOf(at.recorder.result().Kept); !slices.Equal(got, []string{"POST /slow"}) {
		t.Error(got)
	}
}

func TestAWriteBesideALongPollIsNeededAndGetsPlayed(t *testing.T) {
	s := newSite(t, 7)
	at := sitAt(t, s)
	endPoll := at.relay.begin(t.Context(), Request{Method: "GET", Path: "/poll"})
	at.post(t, "/payments", s.payment())
	endPoll(answer{})
	got := at.recorder.result()
	at.complete(&got)
	if !got.Crowded || !slices.Equal(outcome(got), []string{"POST /payments is needed: true"}) {
		t.Errorf("%+v", got)
	}
	if played := playAt(t, s, at.File); !slices.Equal(namesOf(played.Kept), []string{"POST /payments"}) {
		t.Errorf("%+v", played)
	}
}

func TestALinkThatWorksOnlyAfterTheLogInIsKept(t *testing.T) {
	s := newSite(t, 7)
	at := sitAt(t, s)
	link := Request{Method: "GET", Path: "/accept"}
	at.relay.begin(t.Context(), link)(answer{status: http.StatusFound})
	end := at.relay.begin(t.Context(), link)
	s.write("members")
	end(answer{status: http.StatusOK})
	if got := namesOf(at.recorder.result().Kept); !slices.Equal(got, []string{"GET /accept"}) {
		t.Error(got)
	}
}

func TestTheUsualPortIsThatOfTheProject(t *testing.T) {
	t.Setenv("PORT", "") // it comes back after the test
	os.Unsetenv("PORT")
	for _, c := range []struct {
		command, file, code string
		want                int
	}{
		{"node app.js", ".env", "PORT=4040", 4040},
		{"node app.js", "app.js", "connect(process.env.DB_PORT || 5432)\nlisten(process.env.PORT ?? 5050)", 5050},
		{"node app.js", "app.js", `settings = {"PORT": 5432}`, 3000},
		{"node app.js", "app.js", "listen(process.env.PORT || process.env.HOSTED_PORT || 6060)", 6060},
		{"python manage.py runserver", "manage.py", "", 8000},
	} {
		dir := t.TempDir()
		written := os.WriteFile(filepath.Join(dir, c.file), []byte(c.code), 0o644)
		service, err := target.Parse(filepath.Join(dir, "a.yaml"), fmt.Appendf(nil, "version: 6\nsealed: false\nlisten: true\nstart: {command: %s}\n", c.command))
		if err := errors.Join(err, written); err != nil {
			t.Fatal(err)
		}
		if got := UsualPort(service); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestAWebSocketPassesAndHoldsNoClickBack(t *testing.T) {
	s := newSite(t, 7)
	s.HandleFunc("GET /reload", func(w http.ResponseWriter, _ *http.Request) {
		conn, _, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		fmt.Fprint(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
		_, _ = io.Copy(conn, conn)
	})
	at := sitAt(t, s)
	req, _ := http.NewRequest("GET", "http://localhost:3000/reload", nil)
	req.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"}}
	socket, err := at.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer socket.Body.Close()
	at.post(t, "/payments", s.payment())
	fmt.Fprintln(socket.Body.(io.Writer), "echo")
	if err := skipLine(socket.Body); err != nil || len(at.Clicks().Requests) != 1 || len(at.recorder.result().Kept) != 1 {
		t.Errorf("%v, %+v", err, at.Clicks())
	}
}

func TestTheEndOfTheInputIsEnterOnlyAfterAClick(t *testing.T) {
	at := sitAt(t, newSite(t, 7))
	input := strings.NewReader("go\na")
	at.Keyboard = input
	if err := at.awaitEnter(t.Context()); err != nil || input.Len() != 1 {
		t.Errorf("after a line: %v, with %d bytes left", err, input.Len())
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	at.Tell = func(string) { interrupt() }
	if err := at.awaitEnter(ctx); !errors.Is(err, context.Canceled) {
		t.Errorf("before a click: %v", err)
	}
	at.post(t, "/login", "")
	if err := at.awaitEnter(t.Context()); err != nil {
		t.Errorf("after a click: %v", err)
	}
}

func TestABusyPortIsNamed(t *testing.T) {
	port := newSite(t, 7).Listener.Addr().(*net.TCPAddr).Port
	if _, err := listenAt(t.Context(), port, nil, nil); !strings.Contains(fmt.Sprint(err), fmt.Sprintf("port %d is in use", port)) {
		t.Error(err)
	}
}

func TestOnlyARedirectToTheServiceItselfIsLedBack(t *testing.T) {
	for to, want := range map[string]string{
		"http://localhost:20001/a?b": "http://localhost:3000/a?b", "http://localhost:5173/": "http://localhost:5173/", "/a": "/a",
	} {
		header := http.Header{"Location": {to}}
		backTo(3000, "http://127.0.0.1:20001")(header)
		if got := header.Get("Location"); got != want {
			t.Errorf("%s leads to %s", to, got)
		}
	}
}

func TestAPersonWhoWasPutOffGetsAnotherTurn(t *testing.T) {
	keyboard, keys := io.Pipe()
	var told []string
	p := &Person{Keyboard: keyboard, Tell: func(line string) { told = append(told, line) }}
	p.relay(1, nil).stop()
	ended := make(chan error)
	go func() { ended <- p.awaitEnter(t.Context()) }()
	_, _ = keys.Write([]byte("x")) // it returns when the turn has begun
	p.PutOff("wait")
	if err := <-ended; err != nil || p.WasAsked() || !slices.Equal(told, []string{"wait"}) {
		t.Fatalf("after the first turn: %v, told %q", err, told)
	}
	p.relay(1, nil).stop()
	go func() { ended <- p.awaitEnter(t.Context()) }()
	_, _ = keys.Write([]byte("\n"))
	err := <-ended
	if p.PutOff("too late"); err != nil || !p.WasAsked() {
		t.Errorf("after the second turn: %v, told %q", err, told)
	}
}

package rabbitmq

import (
	"cmp"
	"slices"
	"strings"
)

// topology is what the service has declared. The broker does the routing. This copy only names where a message goes.
type topology struct {
	queues    map[string]*queue
	exchanges map[string]*exchange
	bindings  []binding
	folder    string // see dataDir; "" for none
}

type queue struct {
	args      map[string]any
	origin    origin
	exclusive bool
	consumed  bool // at some time
}

type exchange struct {
	kind      string
	origin    origin
	transient bool
	control   bool // it has carried Celery's control traffic
	work      bool // it has carried any other message
}

// origin says who has made a queue or an exchange.
type origin int

const (
	unknown  origin = iota
	declared        // by the service
	supplied        // by the driver, because the service expects it
)

type binding struct {
	from, to, key string
	toExchange    bool
}

func newTopology() topology {
	return topology{queues: map[string]*queue{}, exchanges: map[string]*exchange{}}
}

func (t *topology) queue(name string) *queue {
	if t.queues[name] == nil {
		t.queues[name] = &queue{}
	}
	return t.queues[name]
}

func (t *topology) exchange(name string) *exchange {
	if t.exchanges[name] == nil {
		t.exchanges[name] = &exchange{}
		if kind, builtIn := strings.CutPrefix(name, "amq."); builtIn || name == "" {
			*t.exchanges[name] = exchange{kind: kind, origin: declared}
		}
	}
	return t.exchanges[name]
}

func (t *topology) bind(b binding) {
	if !slices.Contains(t.bindings, b) {
		t.bindings = append(t.bindings, b)
	}
}

func (t *topology) unbind(is func(binding) bool) { t.bindings = slices.DeleteFunc(t.bindings, is) }

// route lists the queues that get a message. It knows the default exchange and the kinds direct, fanout and topic.
func (t *topology) route(from, key string) (queues []string) {
	if from == "" {
		return []string{key}
	}
	reached := []string{from}
	for i := 0; i < len(reached); i++ {
		for _, b := range t.bindings {
			switch {
			case b.from != reached[i] || !matches(t.exchange(b.from).kind, b.key, key):
			case b.toExchange && !slices.Contains(reached, b.to):
				reached = append(reached, b.to)
			case !b.toExchange && !slices.Contains(queues, b.to):
				queues = append(queues, b.to)
			}
		}
	}
	return queues
}

// destination names where a message goes: its queue if it is sent to one, and otherwise its exchange. Others may have
// bound queues to a topic or fanout exchange that the test does not know of.
func (t *topology) destination(exchange, key string) string {
	if queues := t.route(exchange, key); len(queues) == 1 && (exchange == "" || t.exchange(exchange).kind == "direct") {
		return t.shown(queues[0])
	}
	return t.shown(exchange)
}

func matches(kind, pattern, key string) bool {
	if kind == "topic" {
		return matchesTopic(strings.Split(pattern, "."), strings.Split(key, "."))
	}
	return kind == "fanout" || kind == "direct" && pattern == key
}

// matchesTopic takes * for one word, and # for any number.
func matchesTopic(pattern, words []string) bool {
	fits := make([]bool, len(words)+1) // whether the pattern so far fits so many words
	fits[0] = true
	for _, part := range pattern {
		next := make([]bool, len(fits))
		for n := range next {
			if part == "#" {
				next[n] = fits[n] || n > 0 && next[n-1]
			} else {
				next[n] = n > 0 && fits[n-1] && (part == "*" || part == words[n-1])
			}
		}
		fits = next
	}
	return fits[len(words)]
}

// Arguments of queues.
const (
	deadLetterExchange = "x-dead-letter-exchange"
	deadLetterKey      = "x-dead-letter-routing-key"
	deliveryLimit      = "x-delivery-limit"
	queueType          = "x-queue-type"
	messageTTL         = "x-message-ttl"
)

// deadLetters lists the queues that get a message with a routing key when a queue gives it up.
func (t *topology) deadLetters(queue, key string) []string {
	args := t.queue(queue).args
	to, has := args[deadLetterExchange].(string)
	if !has {
		return nil
	}
	if own, has := args[deadLetterKey].(string); has {
		key = own
	}
	return slices.DeleteFunc(t.route(to, key), func(name string) bool { return to == "" && t.queue(name).origin == unknown })
}

// envelope returns an exchange and a routing key by which a message may have come to a queue. key may be "".
func (t *topology) envelope(queue, key string) (from, routingKey string) {
	for _, b := range t.bindings {
		switch kind := t.exchange(b.from).kind; {
		case b.to != queue || b.toExchange:
		case key == "":
			return b.from, b.key
		case matches(kind, b.key, key):
			return b.from, key
		}
	}
	if key == "" {
		return "", queue
	}
	return "", key
}

// generated returns the prefix of a name that the broker has made up; "" for any other name.
func generated(queue string) string {
	for _, prefix := range []string{"amq.gen", "amq.rabbitmq.reply-to"} {
		if strings.HasPrefix(queue, prefix) {
			return prefix
		}
	}
	return ""
}

// dataDir is what target files call the folder of a testbed. On a broker that testbeds share, it keeps their queues apart.
const dataDir = "{{data_dir}}"

// shown is a name as steps and changes have it, which is equal in all testbeds.
func (t *topology) shown(name string) string {
	if t.folder != "" {
		name = strings.ReplaceAll(name, t.folder, dataDir)
	}
	return cmp.Or(generated(name), name)
}

// actual is the name that the broker has for one that is shown.
func (t *topology) actual(name string) string {
	return strings.ReplaceAll(name, dataDir, cmp.Or(t.folder, dataDir))
}

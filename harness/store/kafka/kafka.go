// Package kafka is the driver of Apache Kafka. The broker is kfake, the simulation of franz-go. The protocol is described
// at https://kafka.apache.org/protocol.
//
// In Kafka, a partition moves to another consumer only by a rebalance, and that waits for heartbeats and time-outs. So
// each process gets its consumer groups to itself, and believes that it owns all partitions, as a consumer does that
// has not yet learned of a rebalance. The driver keeps the committed offsets that the processes share, and decides
// which of them fetches a record. For the others the record is a gap in the offsets, as in a compacted topic.
package kafka

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/wire"
)

const name = "kafka"

// Driver starts a simulated Kafka, in which every topic exists as soon as it is named.
var Driver = store.Driver{
	Name: name, Title: "Kafka",
	Signs: peer.SignsOf("Kafka").And([]int{9093, 9094, 19092, 29092}, "cp-server", "confluent-local"),
	Start: start, Speaks: speaks,
}

// defaultPartitions is how many partitions a topic has that the service did not create itself.
const defaultPartitions = 4

type server struct {
	broker.Deliveries
	broker.Published
	cluster *kfake.Cluster
	held    sync.Map // the shares of each delivery, while its step lasts

	mu      sync.Mutex // guards what follows, and all paths, partitions, records and members
	own     net.Conn   // of the driver to the cluster
	paths   map[int]*path
	topics  map[string]*topic
	timer   *timer
	changed chan struct{} // is closed and replaced when a fetch or an offer may go on
}

func start(ctx context.Context, _ store.Spec) (store.Store, error) {
	// 2.8 is the last version whose requests name their topics, and in which clients assign the partitions.
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.DefaultNumPartitions(defaultPartitions),
		kfake.MaxVersions(kversion.V2_8_0()), kfake.GroupMinSessionTimeout(0))
	if err != nil {
		return nil, fmt.Errorf("start Kafka: %w", err)
	}
	own, err := new(net.Dialer).DialContext(ctx, "tcp", cluster.ListenAddrs()[0])
	if err != nil {
		cluster.Close()
		return nil, fmt.Errorf("connect to Kafka: %w", err)
	}
	s := &server{
		timer:   &timer{},
		cluster: cluster, own: own, paths: map[int]*path{}, topics: map[string]*topic{}, changed: make(chan struct{}),
	}
	s.Offer = s.offer
	return s, nil
}

// wake lets all that wait look again. The caller holds mu.
func (s *server) wake() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// path is the way of one process to the cluster.
type path struct {
	broker.Gate
	server  *server
	process int
	link    *wire.Proxy
	refused atomic.Pointer[string] // a mechanism of SASL

	certificate store.Certificate

	spell        spell
	sessions     map[*session]bool
	members      []*member
	transactions map[string]*transaction // that are open, by their transactional id
}

// Connect implements store.Store.
func (s *server) Connect(_ context.Context, process int) (store.Path, error) {
	p := &path{server: s, process: process, sessions: map[*session]bool{}, transactions: map[string]*transaction{}}
	link, err := wire.Follow(wire.FollowOptions{Upstream: s.cluster.ListenAddrs()[0], Follow: true},
		func(_ *wire.StepProxy[struct{}], c *wire.Conn, r *bufio.Reader) {
			if r, open := p.certificate.Watch(r, c.EndTLS); open {
				p.serve(c, r)
			}
		})
	if err != nil {
		return nil, err
	}
	p.link = link.Proxy
	s.mu.Lock()
	defer s.mu.Unlock()
	s.paths[process] = p
	return p, nil
}

// URL implements store.Path. Clients take a list of addresses without a scheme.
func (p *path) URL() string { return p.link.Addr() }

// Link implements store.Path.
func (p *path) Link() *wire.Proxy { return p.link }

// Consumes implements store.Broker.
func (s *server) Consumes(process int, topic string) bool {
	return slices.Contains(s.Consumed(process), topic)
}

// Consumed implements store.Lister.
func (s *server) Consumed(process int) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	topics := map[string]bool{}
	if p := s.paths[process]; p != nil {
		for c := range p.sessions {
			if !c.gone() {
				maps.Copy(topics, c.fetches)
			}
		}
	}
	return slices.Sorted(maps.Keys(topics))
}

// Revoke implements store.Broker.
func (s *server) Revoke(process int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if p := s.paths[process]; p != nil {
		p.keepCommits()
	}
	s.Deliveries.Revoke(process)
	s.wake()
}

// Redeliver implements store.Broker. The partitions of a connection are free as soon as it ends. What remains are the
// transactions of a process that is gone, which hide all later records until they time out.
func (s *server) Redeliver(context.Context) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, p := range s.paths {
		if len(p.sessions) == 0 {
			err = errors.Join(err, p.evict())
		}
	}
	return err
}

// Backlog implements store.Broker.
func (s *server) Backlog(context.Context) (n int, _ error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, t := range s.topics {
		var groups []string
		for _, p := range s.paths {
			groups = append(groups, p.groups(name, false)...)
		}
		for _, part := range t.partitions {
			n += part.publishedIn(part.firstUncommitted(groups), part.collected)
		}
	}
	return n, nil
}

// Close implements store.Store.
func (s *server) Close(context.Context) (err error) {
	s.mu.Lock()
	paths := slices.Collect(maps.Values(s.paths))
	s.mu.Unlock()
	for _, p := range paths {
		err = errors.Join(err, p.link.Close())
	}
	_ = s.own.Close() // fails only if the store was closed before
	s.cluster.Close()
	return err
}

package kafka

import (
	"context"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// member is a consumer in a group.
type member struct {
	group, id string
	topics    []string
	heardOn   *session
	left      bool // it is forgotten when the next member has joined; until then its records count as a backlog
}

// private is the name that a group or a transactional id of this process has in the cluster.
func (p *path) private(name string) string { return name + "@" + strconv.Itoa(p.process) }

// groups returns those in which the process consumes a topic, now or also before. The caller holds mu.
func (p *path) groups(topic string, now bool) (names []string) {
	for _, m := range p.members {
		if slices.Contains(m.topics, topic) && (!now || !m.left) && !slices.Contains(names, m.group) {
			names = append(names, m.group)
		}
	}
	return names
}

// evict ends the sessions and the transactions whose connections are gone, as their time-outs would. It is called when
// a client starts anew, since one whose connection was only cut comes back as the member that it was. The caller holds mu.
func (p *path) evict() error {
	for _, m := range p.members {
		if !m.left && m.heardOn.gone() {
			m.left = true
			if _, err := p.server.ask(&kmsg.LeaveGroupRequest{Group: p.private(m.group), MemberID: m.id}, 2); err != nil {
				return err
			}
		}
	}
	for id, t := range p.transactions {
		if t.heardOn.gone() {
			delete(p.transactions, id)
			req := kmsg.NewPtrInitProducerIDRequest() // aborts what is open under its id
			req.TransactionalID, req.TransactionTimeoutMillis = new(p.private(id)), 1000
			if _, err := p.server.ask(req, 1); err != nil {
				return err
			}
		}
	}
	return p.server.collect()
}

func (c *session) join(req *kmsg.JoinGroupRequest) (kmsg.Response, error) {
	s, group := c.server, req.Group
	if req.MemberID == "" {
		s.mu.Lock()
		err := c.evict()
		s.mu.Unlock()
		if err != nil {
			return nil, err
		}
	}
	resp, err := c.asMember(req, &req.Group, req.MemberID)
	if err != nil {
		return nil, err
	}
	id := resp.(*kmsg.JoinGroupResponse).MemberID
	if id == "" || len(req.Protocols) == 0 {
		return resp, nil
	}
	var subscription kmsg.ConsumerMemberMetadata
	_ = subscription.ReadFrom(req.Protocols[0].Metadata) // the topics come first, and clients differ in the rest
	s.mu.Lock()
	defer s.mu.Unlock()
	c.members = slices.DeleteFunc(c.members, func(m *member) bool { return m.left || m.id == id })
	c.members = append(c.members, &member{group: group, id: id, topics: subscription.Topics, heardOn: c})
	return resp, nil
}

// asMember forwards a request of a member. The cluster may hold it until the other members have sent theirs.
func (c *session) asMember(req kmsg.Request, group *string, id string) (kmsg.Response, error) {
	c.hear(id, false)
	*group = c.private(*group)
	defer context.AfterFunc(c.ctx, func() { c.conn.End(wire.Quietly) })()
	return c.forward(req)
}

func (c *session) hear(id string, leaves bool) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	for _, m := range c.members {
		if m.id == id {
			m.heardOn, m.left = c, m.left || leaves
		}
	}
}

func (c *session) leave(req *kmsg.LeaveGroupRequest) (kmsg.Response, error) {
	c.hear(req.MemberID, true)
	for _, m := range req.Members {
		c.hear(m.MemberID, true)
	}
	req.Group = c.private(req.Group)
	return c.forward(req)
}

func (c *session) describeGroups(req *kmsg.DescribeGroupsRequest) (kmsg.Response, error) {
	public := map[string]string{}
	for i, group := range req.Groups {
		req.Groups[i], public[c.private(group)] = c.private(group), group
	}
	resp, err := c.forward(req)
	if err != nil {
		return nil, err
	}
	groups := resp.(*kmsg.DescribeGroupsResponse).Groups
	for i := range groups {
		groups[i].Group = public[groups[i].Group]
	}
	return resp, nil
}

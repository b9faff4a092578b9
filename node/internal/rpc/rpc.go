// Package rpc gives types to the calls between nodes.
package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Method is the name of an RPC with the request Q and the response A. Both travel as JSON, except
// that None is an empty body and a []byte is sent as it is.
type Method[Q, A any] string

// Timeouts for Method.All.
const (
	SurveyTimeout = 3 * time.Second // for the state of each node
	StatusTimeout = 2 * time.Second // for one of several such calls while a person waits
)

// None is the request or response of a method that has none.
type None struct{}

// Server registers handlers; see cluster.Cluster.
type Server interface {
	Handle(method string, f func(ctx context.Context, from string, body []byte) ([]byte, error))
	HandleOwn(method string, f func(ctx context.Context, body []byte) ([]byte, error))
}

// Transport sends one request; see cluster.Cluster.Call.
type Transport func(ctx context.Context, node, method string, body []byte) ([]byte, error)

// Call implements Peers.
func (send Transport) Call(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	return send(ctx, node, method, body)
}

// Peers sends requests to the nodes.
type Peers interface {
	Call(ctx context.Context, node, method string, body []byte) ([]byte, error)
}

// Limit extends the timeout of a request by the round trips to node, if peers measures them as
// cluster.Cluster does. The node "" stands for the farthest one.
func Limit(peers Peers, node string, timeout time.Duration) time.Duration {
	if measured, ok := peers.(interface{ Slack(string) time.Duration }); ok {
		return timeout + measured.Slack(node)
	}
	return timeout
}

// Handle serves m with f, which may run twice for one call if a connection breaks.
//
//go:noinline
func (m Method[Q, A]) Handle(s Server, f func(ctx context.Context, from string, q Q) (A, error)) {
	s.Handle(string(m), func(ctx context.Context, from string, body []byte) ([]byte, error) {
		return m.serve(body, func(q Q) (A, error) { return f(ctx, from, q) })
	})
}

// Provide serves a method without a request with the current result of value.
func Provide[A any](s Server, m Method[None, A], value func() A) {
	m.Handle(s, func(context.Context, string, None) (A, error) { return value(), nil })
}

// HandleOwn serves m with f, but only to commands that have access to the node's data directory.
func HandleOwn[Q, A any](s Server, m Method[Q, A], f func(context.Context, Q) (A, error)) {
	s.HandleOwn(string(m), func(ctx context.Context, body []byte) ([]byte, error) {
		return m.serve(body, func(q Q) (A, error) { return f(ctx, q) })
	})
}

func (m Method[Q, A]) serve(body []byte, f func(Q) (A, error)) ([]byte, error) {
	var q Q
	if err := decode(body, &q); err != nil {
		return nil, fax.Errorf(fax.Invalid, "invalid %s request: %v", m, err)
	}
	a, err := f(q)
	if err != nil {
		return nil, err
	}
	return encode(a)
}

// Call calls m at a node, which may be this one.
func (m Method[Q, A]) Call(ctx context.Context, send Transport, node string, q Q) (a A, err error) {
	body, err := encode(q)
	if err == nil {
		body, err = send(ctx, node, string(m), body)
	}
	if err != nil {
		return a, err
	}
	if err = decode(body, &a); err != nil {
		err = fmt.Errorf("invalid %s response from node %s: %w", m, node, err)
	}
	return a, err
}

// All calls m at the nodes in parallel, each within its Limit. Each node is a key of either responses or missing.
// A result that is built from the responses is incomplete if a node is missing, and should say so.
func (m Method[Q, A]) All(ctx context.Context, peers Peers, nodes []string, q Q, timeout time.Duration) (
	responses map[string]A, missing map[string]error) {
	responses, missing = map[string]A{}, map[string]error{}
	var mu sync.Mutex
	var calls sync.WaitGroup
	for _, node := range nodes {
		calls.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, Limit(peers, node, timeout))
			defer cancel()
			a, err := m.Call(ctx, peers.Call, node, q)
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				missing[node] = err
			} else {
				responses[node] = a
			}
		})
	}
	calls.Wait()
	return responses, missing
}

// Silent reports whether a call failed because no response arrived.
func Silent(err error) bool {
	return errors.Is(err, peer.ErrUnsent) || errors.Is(err, peer.ErrUnanswered)
}

// Older reports whether a call failed because the node lacks the method. A node that is starting
// briefly lacks it too.
func Older(err error) bool { return fax.KindOf(err) == fax.Unsupported }

// Explain words the error of a call to a silent or older node for a user. It leaves others as they are.
func Explain(node string, err error) error {
	switch {
	case Silent(err):
		return fax.Errorf(fax.Unavailable, "node %s does not respond; try again when it is up", node)
	case Older(err):
		return fax.Errorf(fax.Unsupported, "node %s runs an older release or is still starting; upgrade it, or try again", node)
	}
	return err
}

func encode(v any) ([]byte, error) {
	switch v := v.(type) {
	case None:
		return nil, nil
	case []byte:
		return v, nil
	}
	return json.Marshal(v)
}

func decode(body []byte, v any) error {
	switch p := v.(type) {
	case *None:
	case *[]byte:
		*p = body
	default:
		return json.Unmarshal(body, p)
	}
	return nil
}

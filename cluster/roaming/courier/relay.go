package courier

import (
	"bytes"
	"cmp"
	"compress/flate"
	"context"
	"io"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// maxDirect is the size of the records, in bytes, that every node may fetch from the same source.
const maxDirect = 4 << 10

// nextHop returns the node from which self fetches a large update that source has. The best-connected
// node of each site fetches for that site. The best of those outside the source's site fetches for the
// others, unless the source has a better link. A relay always ranks before self, so there is no cycle.
func nextHop(self, source string, others []string, place func(node string) (site string, grade int)) string {
	site, grade := map[string]string{}, map[string]int{}
	nodes := append([]string{self, source}, others...)
	for _, node := range nodes {
		site[node], grade[node] = place(node)
	}
	if site[self] == site[source] {
		return source
	}
	nodes = slices.DeleteFunc(nodes, func(node string) bool { return site[node] == site[source] })
	slices.SortFunc(nodes, func(a, b string) int { return cmp.Or(cmp.Compare(grade[a], grade[b]), cmp.Compare(a, b)) })
	hub := nodes[0]
	gateway := nodes[slices.IndexFunc(nodes, func(node string) bool { return site[node] == site[self] })]
	switch {
	case gateway != self:
		return gateway
	case hub != self && grade[hub] <= grade[source]:
		return hub
	}
	return source
}

func (c *Courier) servePeek(_ context.Context, from string, body []byte) ([]byte, error) {
	p, err := c.pageFor(from, body)
	if err != nil {
		return nil, err
	}
	if len(roaming.Page{Records: p.Records}.Encode()) > maxDirect {
		p.Records, p.Covered, p.More = nil, nil, true
	}
	return p.Encode(), nil
}

// serveRelay returns the caller's next page. If this node has nothing new for the caller, it first
// fetches from the source that the request names.
func (c *Courier) serveRelay(ctx context.Context, from string, body []byte) ([]byte, error) {
	source, body, _ := bytes.Cut(body, []byte{0})
	ask, err := roaming.DecodeAsk(body)
	if err != nil {
		return nil, fax.Errorf(fax.Invalid, "%v", err)
	}
	if slices.Contains(c.cfg.Others(), string(source)) {
		if err := c.fetchLarge(ctx, string(source), ask.Vector.Behind); err != nil {
			return nil, fax.Errorf(fax.Unavailable, "%v", err)
		}
	}
	page, err := c.serveAsk(ctx, from, body)
	if err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	w, _ := flate.NewWriter(&packed, flate.BestSpeed) // the level is valid
	_, err = w.Write(page)
	err = cmp.Or(err, w.Close())
	return packed.Bytes(), err
}

// fetchLarge fetches pages of source's records until this node's vector is enough. Concurrent callers
// take turns, and a page in transit outlasts ctx, so that no page is fetched twice.
func (c *Courier) fetchLarge(ctx context.Context, source string, enough func(roaming.Vector) bool) error {
	for ctx.Err() == nil {
		select {
		case c.fetching <- struct{}{}:
		case <-ctx.Done():
			return ctx.Err()
		}
		done, err := c.fetchPage(source, enough)
		<-c.fetching
		if done || err != nil {
			return err
		}
	}
	return ctx.Err()
}

// fetchPage is one turn of fetchLarge.
func (c *Courier) fetchPage(source string, enough func(roaming.Vector) bool) (done bool, err error) {
	before, err := c.cfg.Store.Vector()
	if err != nil || enough(before) {
		return true, err
	}
	hop := nextHop(c.cfg.Name, source, c.cfg.Others(), c.cfg.Place)
	packed, err := c.call(hop, methodRelay, append([]byte(source+"\x00"), askFor(before)...))
	if err != nil {
		return false, err
	}
	page, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(packed)), roaming.MaxMessage+1))
	if err != nil {
		return false, err
	}
	p, err := roaming.DecodePage(page)
	if err != nil {
		return false, err
	}
	if err := c.merge(p); err != nil {
		return false, err
	}
	after, err := c.cfg.Store.Vector()
	if err == nil && !before.Behind(after) {
		err = errNoProgress
	}
	return enough(after), err
}

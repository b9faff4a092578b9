package web

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/api"
)

const (
	chartDays   = 14
	scanTimeout = 3 * time.Second // for each part of the overview that reads many records
	restFactor  = 20              // see throttled
)

// throttled caches a value for restFactor times as long as it took to compute. The overview reloads
// every two seconds: it stays current in a small cluster, and cheap in a large one.
type throttled[T any] struct {
	mu    sync.Mutex
	value T
	until time.Time
}

// get returns the value. It calls compute with a copy of r that expires after scanTimeout.
func (c *throttled[T]) get(r *request, compute func(*request) T) T {
	c.mu.Lock()
	defer c.mu.Unlock()
	if began := time.Now(); !began.Before(c.until) {
		ctx, cancel := context.WithTimeout(r.ctx, scanTimeout) // later requests use the value, even if this one is cancelled
		defer cancel()
		limited := *r
		limited.Request = r.WithContext(ctx)
		c.value = compute(&limited)
		c.until = began.Add(restFactor * time.Since(began))
	}
	return c.value
}

// overviewCache holds the expensive parts of a session's overview.
type overviewCache struct {
	chart    throttled[*reportPage]
	backup   throttled[*fax.Activity]
	setup    throttled[checklist]
	warnings throttled[[]string]

	failedCalls throttled[[]calls.Call] // for the page Lines
}

// tile is a figure at the top of the overview.
type tile struct {
	link
	Value string
	State badge
}

func goodBadge(text string) badge { return badge{Colour: "good", Sign: "tick", Text: text} }
func warnBadge(text string) badge { return badge{Colour: "warn", Sign: "alarm", Text: text} }
func badBadge(text string) badge  { return badge{Colour: "bad", Sign: "alarm", Text: text} }

// summarize adds the tiles, the chart, the warnings and the state of the setup to the overview.
func (r *request) summarize(p *statusPage, s api.Situation) {
	cache := &r.visit.overview
	if r.cfg.Warnings != nil {
		p.Warnings = cache.warnings.get(r, func(r *request) []string { return r.cfg.Warnings(r.Context()) })
	}
	p.Chart = cache.chart.get(r, (*request).recentTraffic)
	active := slices.DeleteFunc(slices.Clone(s.Alarms), func(a fax.Alarm) bool { return !a.Active() })
	backup := cache.backup.get(r, (*request).lastBackup)
	p.Tiles = []tile{r.sitesTile(s.Nodes), r.linesTile(s.Nodes), r.queueTile(), r.backupTile(backup, active), r.alarmsTile(len(active), len(p.Warnings))}
	if r.cfg.Demo != nil { // see setup
		return
	}
	p.Setup = cache.setup.get(r, func(r *request) checklist {
		if steps, err := r.checklist(); err == nil && steps.lacksEssentials() { // the page Setup reports an error
			return steps
		}
		return nil
	})
}

// recentTraffic returns the chart of the last days, or nil if the report fails.
func (r *request) recentTraffic() *reportPage {
	last := time.Date(r.Now.Year(), r.Now.Month(), r.Now.Day(), 12, 0, 0, 0, r.Zone)
	first := last.AddDate(0, 0, 1-chartDays)
	days, err := r.report(fax.ByDay, first, last)
	if err != nil {
		return nil
	}
	p := &reportPage{First: r.Date(first), Last: r.Date(last), Columns: timeline(days.Rows, first, last), Total: bar{Traffic: days.Total}}
	p.Highest = scale(p.Columns)
	return p
}

// lastBackup returns the activity entry of the newest backup, or an empty entry if there is none. It
// returns nil if the search fails.
func (r *request) lastBackup() *fax.Activity {
	for f := (fax.ActivityFilter{Newest: true, What: "backup", Limit: 1}); r.Context().Err() == nil; {
		entries, more, err := r.visit.Activity(r.Context(), f)
		switch {
		case err != nil:
			return nil
		case len(entries) > 0:
			return &entries[0]
		case more == 0:
			return &fax.Activity{}
		}
		f.Before = more
	}
	return nil
}

// sitesOf returns the sorted names of the sites of nodes. Nodes without a site share the site "".
func sitesOf(nodes []fax.NodeStatus) (sites []string) {
	for _, n := range nodes {
		sites = append(sites, n.Node.Site)
	}
	slices.Sort(sites)
	return slices.Compact(sites)
}

func (r *request) sitesTile(nodes []fax.NodeStatus) tile {
	t := tile{link{msg("Sites"), "/admin/nodes"}, strconv.Itoa(len(sitesOf(nodes))), goodBadge(r.T("%d server online|%d servers online", len(nodes)))}
	if down := len(slices.DeleteFunc(slices.Clone(nodes), func(n fax.NodeStatus) bool { return n.Alive })); down > 0 {
		t.State = badBadge(r.T("%d server is not responding|%d servers are not responding", down))
	} else if slices.ContainsFunc(nodes, cannotStore) {
		t.State = badBadge(r.T("Disk fault"))
	}
	return t
}

func cannotStore(n fax.NodeStatus) bool { return n.Alive && !presence.Load{Room: n.Room}.Stores() }

// countLines returns the number of lines of nodes, and how many of them are out of service. A trunk
// counts once, however many nodes have it.
func countLines(nodes []fax.NodeStatus) (all, down int) {
	lines, failed := map[any]bool{}, map[any]bool{}
	held := map[string]bool{} // by number; false if all of its lines are on standby
	for i, n := range nodes {
		for j, l := range n.Lines {
			standby := l.Fault == fax.FaultStandby
			if held[l.Number] = held[l.Number] || !standby; standby {
				continue
			}
			var key any = [2]int{i, j}
			if l.Channels != nil { // during a takeover, neither node is on standby
				key = [2]string{l.Name, l.Number}
			}
			lines[key] = true
			if l.State == "down" || !n.Alive || n.Room == presence.NoRoom {
				failed[key] = true
			}
		}
	}
	all, down = len(lines), len(failed)
	for _, isHeld := range held {
		if !isHeld { // a takeover is in progress
			all, down = all+1, down+1
		}
	}
	return all, down
}

func (r *request) linesTile(nodes []fax.NodeStatus) tile {
	all, down := countLines(nodes)
	t := tile{link{msg("Lines"), trunkTopic.Path}, strconv.Itoa(all), goodBadge(r.T("In service"))}
	if all == 0 {
		t.State = warnBadge(r.T("No telephone line"))
	} else if down > 0 {
		t.State = badBadge(r.T("%d out of service", down))
	}
	return t
}

func (r *request) queueTile() tile {
	counts, _ := r.visit.Counts(r.Context()) // the menu reports an error
	i := slices.IndexFunc(counts, func(c fax.Count) bool { return c.All && c.Drawer == fax.Pending })
	if i < 0 { // the administrator may not see everybody's faxes
		return tile{link{msg("Queue"), "/pending"}, "–", badge{Sign: "ask", Text: r.T("Not available")}}
	}
	t := tile{link{msg("Queue"), "/all/pending"}, r.T("%d", counts[i].Total), goodBadge(r.T("Empty#queue"))}
	if counts[i].Total > 0 {
		t.State = badge{Sign: "clock", Text: r.T("Waiting")}
	}
	return t
}

func (r *request) backupTile(last *fax.Activity, active []fax.Alarm) tile {
	t := tile{link{msg("Last backup"), backupTopic.Path}, "–", badge{Sign: "ask", Text: r.T("Not available")}}
	if last == nil {
		return t
	}
	if last.At == 0 {
		t.State = warnBadge(r.T("No backup yet"))
		return t
	}
	age := -r.DaysFromNow(last.At.Time())
	t.Value, t.State = r.Clock(last.At.Time()), goodBadge(r.Date(last.At.Time()))
	if age > 1 || slices.ContainsFunc(active, func(a fax.Alarm) bool { return a.Kind == fax.AlarmBackup }) {
		t.State = warnBadge(t.State.Text)
	}
	return t
}

func (r *request) alarmsTile(alarms, warnings int) tile {
	t := tile{link{msg("Alarms"), "/admin/alarms"}, strconv.Itoa(alarms), goodBadge(r.T("No faults"))}
	if alarms > 0 {
		t.State = badBadge(r.T("Needs attention"))
	} else if warnings > 0 {
		t.State = warnBadge(r.T("%d warning|%d warnings", warnings))
	}
	return t
}

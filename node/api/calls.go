package api

import (
	"net/http"

	"github.com/faxmesh/faxmesh/clientlib/calls"
)

// CallPage is a part of the list of calls.
type CallPage struct {
	Items   []calls.Call `json:"items"`          // newest first
	Next    string       `json:"next,omitempty"` // the value of "after" for the next page, if there is one
	Missing []string     `json:"missing_nodes"`  // nodes whose calls are absent, because they did not respond or run an older release
}

const pcapType = "application/vnd.tcpdump.pcap"

var callOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/calls",
		ID:     "listCalls",
		Says:   "List the recent calls of all nodes, including those that brought no page.",
		Query: []parameter{{"line", "NODE/LINE, or NODE for all its lines"}, {"direction", "in or out"}, {"failed", "only failed calls"},
			{"after", "\"next\" of the previous page"}, {"limit", "page size, of which at most 200 calls are returned"}},
		Answer: CallPage{},
		handle: jsonResult(func(c *call) (CallPage, error) {
			limit, err := c.limit()
			if err != nil {
				return CallPage{}, err
			}
			l, err := c.visit.Calls(c.Context(), calls.Filter{Line: c.query("line"), Direction: c.query("direction"), Failed: c.flag("failed"), Before: c.query("after"), Limit: min(limit, calls.MaxList)})
			return CallPage{append([]calls.Call{}, l.Calls...), l.Next, append([]string{}, l.Missing...)}, err
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/calls/{id}/log",
		ID:     "getCallLog",
		Says:   "Get the log of a call.",
		Answer: Said{},
		handle: jsonResult(func(c *call) (Said, error) {
			node, text, err := c.visit.Dialogue(c.Context(), c.PathValue("id"))
			return Said{node, text}, err
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/recordings",
		ID:     "listRecordings",
		Says:   "List the recorded calls, and the nodes that are recording.",
		Answer: calls.Recordings{},
		handle: jsonResult(func(c *call) (calls.Recordings, error) { return c.visit.Recordings(c.Context()) }),
	},
	{
		Method: http.MethodPost,
		Path:   "/recordings/start",
		ID:     "startRecording",
		Says:   "Record the next calls on SIP trunks.",
		Body:   calls.Plan{},
		Answer: calls.Recordings{},
		handle: jsonResult(func(c *call) (calls.Recordings, error) {
			var p calls.Plan
			if err := c.read(&p); err != nil {
				return calls.Recordings{}, err
			}
			return c.visit.RecordCalls(c.Context(), &p)
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/recordings/stop",
		ID:     "stopRecording",
		Says:   "Record no further calls.",
		Answer: calls.Recordings{},
		handle: jsonResult(func(c *call) (calls.Recordings, error) { return c.visit.RecordCalls(c.Context(), nil) }),
	},
	{
		Method: http.MethodGet,
		Path:   "/calls/{id}/recording",
		ID:     "getRecording",
		Says: "Get a recorded call as a pcap file. " +
			"It holds pages, so an API token needs the scopes \"admin\" and \"view\".",
		Answer: binaryBody{pcapType},
		handle: func(c *call) error {
			_, file, err := c.visit.Recording(c.Context(), c.PathValue("id"))
			if err != nil {
				return err
			}
			return c.serveFile(file, pcapType)
		},
	},
}

package web

import (
	"cmp"
	"io"
	"mime"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/modem/status"
)

const recordingPath = "/admin/recording/"

var recordingsPanel = panel{
	Path: "/admin/recordings", Title: msg("Call recordings"),
	about:    msg("Record calls on SIP trunks to show your telephone provider why they fail. A recording contains the pages. It is deleted after 3 days, or with its fax."),
	sections: (*panelRequest).recordingSections,
	actions: map[string]panelAction{
		"start": {(*panelRequest).startRecording, msg("The next calls will be recorded.")},
		"stop":  {func(r *panelRequest) error { _, err := r.visit.RecordCalls(r.Context(), nil); return err }, msg("Recording is off.")},
	},
}

func (r *panelRequest) startRecording() error {
	count, err := r.number("calls")
	if err == nil {
		_, err = r.visit.RecordCalls(r.Context(), &calls.Plan{Line: r.field("line"), Number: r.field("number"), Calls: count})
	}
	return err
}

func (r *panelRequest) recordingSections() ([]section, error) {
	l, err := r.visit.Recordings(r.Context())
	if err != nil {
		return nil, err
	}
	active := section{Columns: []string{msg("Server"), msg("Line"), msg("Number"), msg("Calls"), msg("Expires")}, Empty: msg("Recording is off."),
		Form: &panelForm{Action: "start", Button: msg("Start recording"), Values: url.Values{"calls": {strconv.Itoa(calls.DefaultPlanCalls)}}, Inputs: []input{
			{Name: "number", Label: msg("Number"), Type: "tel", Hint: msg("Leave empty to record all.")},
			{Name: "line", Label: msg("Line"), Type: "text", Hint: msg("Leave empty to record all.")},
			{Name: "calls", Label: msg("Calls"), Type: "number"},
		}}}
	for _, p := range l.Active {
		active.Form = &panelForm{Action: "stop", Button: msg("Stop recording")}
		active.Rows = append(active.Rows, tableRow{Cells: []string{p.Node, cmp.Or(p.Plan.Line, r.T("any")), cmp.Or(p.Plan.Number, r.T("any")), strconv.Itoa(p.Left), r.when(p.Until)}})
	}
	stored := section{Title: msg("Calls"), Columns: []string{msg("Recording"), msg("Time"), msg("Line"), msg("Number"), msg("Status")}, Empty: msg("There are no calls.")}
	if len(l.Missing) > 0 {
		stored.Hint = r.T("The calls of these servers are missing, because they did not respond or run an older release: %s", strings.Join(l.Missing, ", "))
	}
	for _, x := range l.Stored {
		c := x.Call
		name, link := c.ID+".pcap", recordingPath+c.ID
		switch x.Problem {
		case calls.RecordingSecret:
			name, link = r.T("Not recorded, because a PIN was dialled"), ""
		case calls.RecordingCut:
			name = r.T("%s (incomplete)", name)
		}
		stored.Rows = append(stored.Rows, tableRow{Link: link, Cells: []string{name, r.when(c.At), c.Node + "/" + c.Line, r.Phone(c.Number), r.Sentence(status.Code(c.Status).Sentence())}})
	}
	return []section{active, stored}, nil
}

func (r *request) downloadRecording() error {
	doc, file, err := r.visit.Recording(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	}
	defer file.Close()
	h := r.w.Header()
	h.Set("Content-Type", "application/vnd.tcpdump.pcap")
	h.Set("Content-Length", strconv.FormatInt(doc.Size, 10))
	h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": fileName(r.PathValue("id")) + ".pcap"}))
	if _, err := io.Copy(r.w, file); err != nil {
		panic(http.ErrAbortHandler) // the browser reports the download as failed
	}
	return nil
}

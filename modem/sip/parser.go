package sip

import (
	"context"
	"log/slog"
	"maps"
	"strings"
	"time"

	sipgo "github.com/emiago/sipgo/sip"
	"golang.org/x/time/rate"
)

// newParser returns sipgo's parser, extended to accept any white space within CSeq (RFC 3261
// section 25.1).
func newParser() *sipgo.Parser {
	parsers := maps.Clone(sipgo.DefaultHeadersParser())
	strict := parsers["cseq"]
	parsers["cseq"] = func(name []byte, text string) (sipgo.Header, error) {
		return strict(name, strings.Join(strings.Fields(text), " "))
	}
	return sipgo.NewParser(sipgo.WithHeadersParsers(parsers))
}

// parseErrorLog is a slog.Handler for sipgo's UDP transport. It logs at most one malformed message
// a minute, by its first line, because the rest may hold credentials or keys. It discards all other
// records.
type parseErrorLog struct {
	log   *slog.Logger
	limit rate.Sometimes
}

func newParseErrorLog(log *slog.Logger) *slog.Logger {
	return slog.New(&parseErrorLog{log: log, limit: rate.Sometimes{Interval: time.Minute}})
}

func (h *parseErrorLog) Enabled(context.Context, slog.Level) bool { return true }
func (h *parseErrorLog) WithAttrs([]slog.Attr) slog.Handler       { return h }
func (h *parseErrorLog) WithGroup(string) slog.Handler            { return h }

func (h *parseErrorLog) Handle(_ context.Context, r slog.Record) error {
	if r.Message != "failed to parse" { // at the debug level
		return nil
	}
	attrs := map[string]string{}
	for a := range r.Attrs {
		attrs[a.Key] = a.Value.String()
	}
	first, _, _ := strings.Cut(attrs["data"], "\n")
	if first = printable(first); first == "" { // a keep-alive of zero bytes
		return nil
	}
	problem := attrs["error"]
	if i := strings.IndexAny(problem, `"'`); i >= 0 { // quotes the message
		problem = strings.TrimRight(problem[:i], ": ")
	}
	h.limit.Do(func() { h.log.Warn("ignoring a malformed SIP message", "start", first, "err", printable(problem)) })
	return nil
}

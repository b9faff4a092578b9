package sipline

import (
	"maps"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMediaChooser(t *testing.T) {
	results := map[string]struct {
		call sip.CallInfo
		end  status.Code
	}{
		"t38":       {sip.CallInfo{T38: true, Trained: true}, status.OK},
		"silent":    {sip.CallInfo{T38: true}, status.T38Silent},
		"dropped":   {sip.CallInfo{T38: true, Trained: true}, status.LineDropped},
		"left":      {sip.CallInfo{T38Failed: true, Trained: true}, status.OK},
		"untrained": {sip.CallInfo{T38Failed: true}, status.LineDropped},
		"aborted":   {sip.CallInfo{T38Failed: true}, status.Aborted},
		"audio":     {sip.CallInfo{Trained: true}, status.OK},
		"noisy":     {sip.CallInfo{}, status.TrainingFailed},
		"no-codec":  {sip.CallInfo{}, status.NoCodec},
	}
	// A story is the setting, followed by calls and pauses. Its value lists the numbers that then use G.711.
	for story, want := range map[string]string{
		"auto a:t38 b:aborted c:noisy":                 "",
		"auto a:silent a:audio":                        "a",
		"auto a:silent 59m a:audio 59m a:audio 1m":     "",
		"auto a:silent a:noisy b:silent b:no-codec":    "",
		"auto a:left":                                  "a",
		"auto :silent :audio a:left":                   "a",
		"auto a:dropped b:dropped a:audio b:audio":     "ab",
		"auto a:untrained b:untrained c:untrained":     "abc",
		"auto a:silent a:audio d:t38 c:silent c:audio": "ac",
		"auto a:silent b:silent c:silent":              "abc",
		"auto a:silent b:silent c:silent 1h":           "",
		"auto a:silent b:silent a:audio":               "ab",
		"auto a:silent b:silent a:audio b:audio 23h":   "abcd",
		"auto a:left b:left 23h b:audio 1h":            "",
		"auto a:left b:left":                           "abcd",
		"auto a:left b:left c:noisy":                   "abd",
		"auto a:left b:left c:noisy c:t38":             "ab",
		"first a:left b:left":                          "ab",
		"on a:silent b:left c:left":                    "",
	} {
		synctest.Test(t, func(t *testing.T) {
			steps := strings.Fields(story)
			m := newMediaChooser(new(lessons.Cache), steps[0])
			for _, step := range steps[1:] {
				if number, result, ok := strings.Cut(step, ":"); ok {
					before := m.lessons.Recall(fax.LessonMedia)
					m.record(m.choose(number), results[result].call, results[result].end, callerMemory)
					if results[result].end != status.OK && !maps.Equal(before, m.lessons.Recall(fax.LessonMedia)) {
						t.Errorf("%s: the failure %s has changed the lessons", story, step)
					}
				} else {
					pause, _ := time.ParseDuration(step)
					time.Sleep(pause)
				}
			}
			got := ""
			for number := range strings.SplitSeq("abcd", "") {
				if m.choose(number).mode == sip.G711 {
					got += number
				}
			}
			if got != want {
				t.Errorf("%s: %q use G.711, want %q", story, got, want)
			}
		})
	}
}

func TestStandardPortIsTaken(t *testing.T) {
	ip := ground.Address(t, "trunk")
	movesAway := func(given ...string) bool {
		opened, err := Open(linekind.TrunkOpening{Log: quiet}, append(given, "SIPADDRESS="+ip, "PING=0")...)
		if err != nil {
			return false
		}
		defer opened.Close()
		return opened.(*trunk).sip.Addr().Port() != 5060
	}
	server := "SERVER=" + ip + ":5099"
	if movesAway(server, "USER=620") || !movesAway("SERVER="+ip, "USER=620") {
		t.Error("a free standard port must be used, unless it is the server's")
	}
	other, err := net.ListenPacket("udp", ip+":5060")
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if !movesAway(server, "USER=620") || movesAway(server) || movesAway(server, "USER=620", "SIPPORT=5060") {
		t.Error("only a trunk that registers and has no SIPPORT may use another port")
	}
}

package at

import (
	"strings"
	"testing"
	"time"
)

// ringing feeds b a script of modem lines, each after a pause in seconds. It returns the
// time of the answer in seconds, or -1 if there is none within a minute, and the call.
func ringing(b *Bell, script string) (at float64, call Incoming) {
	now := time.Duration(0)
	wait := func(until time.Duration) bool {
		for {
			answer, due := b.Due(now)
			switch {
			case answer:
				return true
			case due == 0 || now+due > until:
				now = until
				return false
			}
			now += due
		}
	}
	for item := range strings.SplitSeq(script, "; ") {
		pause, line, _ := strings.Cut(item, " ")
		d, err := time.ParseDuration(pause + "s")
		if err != nil {
			panic(err)
		}
		if wait(now + d) {
			return now.Seconds(), b.Take()
		}
		b.Hear(now, line)
	}
	if wait(now + time.Minute) {
		return now.Seconds(), b.Take()
	}
	return -1, Incoming{}
}

// TestBell checks when calls are answered and with which details.
func TestBell(t *testing.T) {
	numbers := map[string]string{"B": "0399", "20": "0310", "8-4-8": "0311", "3-2-10-2-3": "0312"}
	for name, c := range map[string]struct {
		rings int
		said  string // pauses in seconds, each followed by a line
		at    float64
		call  Incoming
	}{
		"two rings":                      {0, "1 RING; 6 RING", 7, Incoming{}},
		"somebody picks up":              {0, "1 RING", -1, Incoming{}},
		"somebody picks up later":        {4, "1 RING; 6 RING; 6 RING", -1, Incoming{}},
		"picked up, then another call":   {0, "1 RING; 20 RING; 6 RING", 27, Incoming{}},
		"caller of a call picked up":     {0, "1 RING; 1 NMBR=0301; 20 RING; 6 RING", 28, Incoming{}},
		"four rings":                     {4, "1 RING; 6 RING; 6 RING; 6 RING", 19, Incoming{}},
		"caller between the rings":       {0, "1 RING; 2 NMBR=0301; 0 NAME=SMITH; 4 RING", 7, Incoming{Caller: "0301", Name: "SMITH"}},
		"caller before the rings":        {0, "1 NMBR=0301; 1 RING; 6 RING", 8, Incoming{Caller: "0301"}},
		"withheld after a missed call":   {0, "1 NMBR=0301; 0 NAME=SMITH; 1 RING; 5 NMBR=P; 1 RING; 3 RING", 11, Incoming{}},
		"another after a missed call":    {0, "1 NMBR=0301; 0 NAME=SMITH; 1 RING B; 5 NMBR=0305; 1 RING; 3 RING", 11, Incoming{Caller: "0305"}},
		"name first after a missed call": {0, "1 NMBR=0301; 1 RING; 5 NAME=JONES; 0 NMBR=0305; 1 RING; 3 RING", 11, Incoming{Caller: "0305", Name: "JONES"}},
		"caller with every ring":         {3, "1 RING; 1 NMBR=0301; 0 NAME=SMITH; 5 RING; 1 NMBR=0301; 5 RING", 13, Incoming{Caller: "0301", Name: "SMITH"}},
		"a number, then none":            {0, "1 RING; 1 NMBR=0301; 0 NMBR=O; 5 RING", 7, Incoming{Caller: "0301"}},
		"dialable number":                {0, "1 RING; 1 NAME = O; 0 DDN_NMBR= 5550101; 5 RING", 7, Incoming{Caller: "5550101"}},
		"iaxmodem":                       {0, "1 RING; 1 NAME=<NONE>; 0 NMBR=0301; 0 ANID=<NONE>; 0 NDID=<NONE>; 5 RING", 7, Incoming{Caller: "0301"}},
		"billing number":                 {0, "1 RING; 1 NMBR=0301; 0 ANID=0300; 5 RING", 7, Incoming{Caller: "0301"}},
		"both numbers":                   {0, "1 RING; 1 NMBR=4185550101; 0 DDN_NMBR= 5550101; 5 RING", 7, Incoming{Caller: "4185550101"}},
		"one ring":                       {1, "1 RING", 5, Incoming{}},
		"one ring, the caller told":      {1, "1 RING; 1 NMBR=0301", 2.5, Incoming{Caller: "0301"}},
		"one ring, another one early":    {1, "1 RING; 3 RING", 4, Incoming{}},
		"ISDN":                           {0, "1 RING;0301;0302", 1, Incoming{Caller: "0301", Called: "0302"}},
		"ISDN, the number after it":      {0, "1 RING; 0 NDID=0302", 1, Incoming{Called: "0302"}},
		"ISDN, told to wait":             {2, "1 RING/0302; 5 RING/0302", 6, Incoming{Called: "0302"}},
		"digits without a ring":          {0, "1 0302", 1.5, Incoming{Called: "0302"}},
		"DTMF without a ring":            {0, "1 DTMF=0302", 1.5, Incoming{Called: "0302"}},
		"digits, whatever the count":     {5, "1 DTMF0302", 1.5, Incoming{Called: "0302"}},
		"MultiTech *DF1":                 {0, "1 DTMF5; 0.25 DTMF9; 0.25 DTMF8", 2, Incoming{Called: "598"}},
		"MultiTech *DF2":                 {0, "1 RING5980", 1, Incoming{Called: "5980"}},
		"one digit":                      {0, "1 2", -1, Incoming{}},
		"the caller alone":               {0, "1 NMBR=0301", -1, Incoming{}},
		"distinctive":                    {0, "1 RING B; 6 RING B", 7, Incoming{Pattern: "B", Called: "0399"}},
		"distinctive, told with the 2nd": {0, "1 RING; 6 RING2", 7, Incoming{Pattern: "2"}},
		"cadence": {0, "1 RING; 4 DROF=40; 0.8 DRON=8; 1.2 DROF=4; 0 DRON=8; 0 RING", 7,
			Incoming{Pattern: "8-4-8", Called: "0311"}},
		"cadence, not quite":              {0, "1 DROF=0; 0 DRON=20; 0 RING; 6 DROF=41; 0 DRON=18; 0 RING", 7, Incoming{Pattern: "20", Called: "0310"}},
		"cadence cut at first":            {1, "1 DROF=0; 0 DRON=11; 0 RING; 6 DROF=40; 0 DRON=20; 0 RING", 7, Incoming{Pattern: "20", Called: "0310"}},
		"cadence of no number":            {1, "1 DRON=50; 0 RING; 6 DROF=40; 0 DRON=50; 0 RING", 7, Incoming{Pattern: "50"}},
		"cadence without RING":            {0, "1 DROF=0; 0 DRON=8; 1 DROF=4; 0 DRON=8; 5 DROF=40; 0 DRON=8; 1 DROF=4; 0 DRON=8", 10, Incoming{Pattern: "8-4-8", Called: "0311"}},
		"cadence without RING, picked up": {0, "1 DROF=0; 0 DRON=8; 1 DROF=4; 0 DRON=8", -1, Incoming{}},
		"cadence of five, RING in its midst": {
			0,
			"1 RING; 4 DROF = 40; 0 DRON = 3; 0 RING; 0.2 DROF = 2; 1 DRON = 10; 0.2 DROF = 2; 0.3 DRON = 3; 0 RING",
			6.7,
			Incoming{Pattern: "3-2-10-2-3", Called: "0312"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			b := &Bell{Rings: c.rings, CallerWait: 4 * time.Second, Numbers: numbers}
			if at, call := ringing(b, c.said); at != c.at || call != c.call {
				t.Errorf("answered at %v as %+v, want %v and %+v", at, call, c.at, c.call)
			}
		})
	}
}

func TestParseCadence(t *testing.T) {
	for text, want := range map[string]int{"8-4-8": 3, "20": 1, "4-2-4-2-8": 5, "8": 0, "8-4": 0, "8-x-8": 0, "": 0, "8--8": 0, "B": 0, "100": 0, "1-1-1-1-1-1-1-1-1-1-1": 0} {
		if beats, ok := ParseCadence(text); ok != (want > 0) || ok && len(beats) != want {
			t.Errorf("%q: %v, %v", text, beats, ok)
		}
	}
}

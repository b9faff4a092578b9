package main

import (
	"strings"
	"testing"
)

func TestReloadHelpListsKeys(t *testing.T) {
	help := (&app{}).reloadCommand().Long
	for text, listed := range map[string]bool{"[OBJECTSTORE]\n": true, "[NODE] DRAINLIMIT\n": true, "[LINEn] USE, SENDHOURS, ANSWERHOURS\n": true, "[STORAGE]": false, "SENDDELAY": false} {
		if strings.Contains(help, text) != listed {
			t.Errorf("%q should be listed: %v\n%s", text, listed, help)
		}
	}
}

package submission

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestImageLockAppliesToEachDocument(t *testing.T) {
	profile := fax.Profile{{Key: "send.image", Value: "plain", Locked: true}}
	for each, refused := range map[string]bool{
		"":             false,
		",plain":       false,
		",darker":      true,
		"darker,plain": true,
	} {
		_, err := ApplyLocks(fax.Order{Layout: &fax.Layout{ImageEach: each}}, profile, time.Now())
		if (err != nil) != refused || refused && !strings.Contains(err.Error(), "send.image") {
			t.Errorf("the modes %q give the error %v", each, err)
		}
	}
}

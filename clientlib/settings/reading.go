package settings

import (
	"strings"
	"time"
)

// Reading holds the settings for recognizing text and bar codes.
type Reading struct {
	On         bool
	Tesseract  string // empty means autodetect, and "off" disables it
	Languages  []string
	ByCountry  bool // Languages is not set, so the language of the site's country is added
	FolderWait time.Duration
	MailWait   time.Duration
}

// Reading returns the section [READING].
func (v *Values) Reading() Reading {
	seconds := func(name string) time.Duration { return time.Duration(v.Int("READING", name)) * time.Second }
	r := Reading{On: v.Flag("READING", "ON"), Tesseract: v.Text("READING", "TESSERACT"), FolderWait: seconds("FOLDERWAIT"), MailWait: seconds("MAILWAIT")}
	if r.Languages = strings.Fields(strings.NewReplacer(",", " ", "+", " ").Replace(v.Text("READING", "LANGUAGES"))); len(r.Languages) == 0 {
		r.Languages = []string{"eng"}
	}
	r.ByCountry = v.Origin("READING", "LANGUAGES") == DefaultOrigin
	return r
}

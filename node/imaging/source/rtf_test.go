package source

import (
	"bytes"
	"testing"
)

const rtfFonts = `{\rtf1{\fonttbl{\f0 Segoe UI Symbol;}{\f1\fnil\fcharset2{\*\panose 05}Wingdings;}}`

func TestTranslateRTFSymbols(t *testing.T) {
	const ticked = `{\f0\uc0 \u9745 }`
	for text, want := range map[string]string{
		`{\f1\'fe}x`:              `{\f1` + ticked + `}x`,
		`\f1\u-3842\'fe\plain x`:  `\f1` + ticked + `\plain x`,
		`\f1\u8805 x\f0 x`:        ``,
		`\f0 Symbol;Name`:         ``,
		`\f1{\*\bkmkstart x}`:     ``,
		`\f1{\pict\bin2 }x7}\'fe`: `\f1{\pict\bin2 }x7}` + ticked,
	} {
		if got := bytes.TrimPrefix(translateRTFSymbols([]byte(rtfFonts+text)), []byte(rtfFonts)); string(got) != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}

func FuzzTranslateRTFSymbols(f *testing.F) {
	f.Add(`{\f1\uc2\u-3842\'fe?}}\bin9 \`)
	f.Fuzz(func(t *testing.T, text string) {
		depth := func(b []byte) int { return bytes.Count(b, []byte("{")) - bytes.Count(b, []byte("}")) }
		file := []byte(rtfFonts + text)
		if got := translateRTFSymbols(file); got != nil && depth(got) != depth(file) {
			t.Errorf("the groups have changed: %s", got)
		}
	})
}

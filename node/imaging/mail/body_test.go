package mail

import (
	"fmt"
	"strings"
	"testing"
)

// TestRemoteImages checks when the images that a message lacks are more than its decoration.
func TestRemoteImages(t *testing.T) {
	letter := strings.Repeat("Your order is on its way. ", 10)
	for _, c := range []struct {
		text, image string
		count       int
		lost        bool
	}{
		{letter, `<img src="https://a.example/%d.jpg" width="100%%">`, 9, false},
		{letter, `<img src="https://a.example/chart?%d" alt="A photo of your delivery" width=600 height=400>`, 1, false},
		{letter, `<a href=a><img src="https://a.example/banner%d.png" height=401></a>`, 1, true},
		{letter, `<div id=Signature><img src="cid:%d" height=600><svg></svg><video></video>`, 1, false},
		{letter, `<svg id=%d></svg>`, 1, true},
		{"", `<img src="https://a.example/logo%d.png" alt=Logo>`, 1, true},
	} {
		raw := "Content-Type: text/html\r\n\r\n" + c.text
		for i := range c.count {
			raw += fmt.Sprintf(c.image, i)
		}
		if m := ReadInPlace([]byte(raw)); (m.Losses != nil) != c.lost {
			t.Errorf("%d of %s: got the losses %q", c.count, c.image, m.Losses)
		}
	}
}

func TestPlainAlternatives(t *testing.T) {
	for second, want := range map[string]string{"Reply": "Request\n\nReply", "Re: a quiet list": "Request\n\nRe: a quiet list", "*Request*": "*Request*"} {
		m := ReadInPlace([]byte("Content-Type: multipart/alternative; boundary=b\n\n--b\n\nRequest\n--b\n\n" + second + "\n--b--\n"))
		if m.Text != want {
			t.Errorf("got %q, want %q", m.Text, want)
		}
	}
}

func TestEncodedLocation(t *testing.T) {
	m := Read([]byte("Content-Type: multipart/related; boundary=b\n\n--b\nContent-Type: text/html\n\n<img src=http://a.example/b.png>\n--b\n" +
		"Content-Type: image/png\nContent-Location:\n =?us-ascii?q?http=3A=2F=2Fa=2Eexample?=\n =?us-ascii?q?=2Fb=2Epng?=\n\nimage\n--b--"))
	if len(m.Files) != 1 || m.Files[0].Label == "" {
		t.Errorf("the image has no place in the text %q", m.Text)
	}
}

package settings

import "testing"

func TestMailFrom(t *testing.T) {
	for _, c := range []struct {
		from, mailbox string
		valid         bool
	}{
		{"fax-server@example.com", "fax@example.com", true},
		{"Fax@example.com", "fax@example.com", true}, // as for Microsoft 365 and Google
		{"inbox@fax.example.com", "inbox@fax.example.com", true},
		{"fax+4711@example.com", "fax@example.com", false},
		{"Court Fax <fax@example.com>", "fax@example.com", true},
		{"Court Fax <server@fax.example.com>", "fax@example.com", false},
		{"Court Fax <fax>", "fax@example.com", false},
		{"server@FAX.example.com", "fax@example.com", false},
	} {
		_, _, err := ServerSchema.Resolve(parse(t, "[MAIL]\nDOMAIN=fax.example.com\nFROM="+c.from+"\nMAILBOX="+c.mailbox+"\n").Layer())
		if (err == nil) != c.valid {
			t.Errorf("FROM=%s with MAILBOX=%s: %v", c.from, c.mailbox, err)
		}
	}
}

func TestMailDefaultPorts(t *testing.T) {
	const mailbox = "MAILBOX=fax@example.com\nIMAPPASSWORD=x\nIMAPVERIFY=microsoft\n"
	for text, want := range map[string]string{
		"SERVER=relay":                                     "relay:25",
		"SERVER=::1":                                       "[::1]:25",
		"SERVER=relay\nUSER=u\nPASSWORD=x":                 "relay:587",
		"SERVER=relay\nSECURITY=tls":                       "relay:465",
		"SERVER=relay:2525\nSECURITY=tls":                  "relay:2525",
		mailbox + "IMAPSERVER=imap":                        "imap:993",
		mailbox + "IMAPSERVER=imap\nIMAPSECURITY=starttls": "imap:143",
	} {
		v, _, err := ServerSchema.Resolve(parse(t, "[MAIL]\nFROM=Court Fax <fax@example.com>\n"+text+"\n").Layer())
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}
		if m := v.Mail(); m.SMTP.Addr+m.IMAP.Addr != want || m.From != "fax@example.com" || m.FromName != "Court Fax" {
			t.Errorf("%q gives %+v, want %s", text, m, want)
		}
	}
}

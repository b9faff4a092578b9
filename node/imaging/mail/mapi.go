package mail

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"strings"
	"time"
	"unicode/utf16"
)

// Property IDs (MS-OXPROPS).
const (
	propClass          = 0x001A
	propSubject        = 0x0037
	propSent           = 0x0039
	propAuthor         = 0x0042 // on whose behalf the message was sent
	propStart          = 0x0060
	propEnd            = 0x0061
	propAuthorAddress  = 0x0065
	propHeaders        = 0x007D
	propFrom           = 0x0C1A
	propFromAddress    = 0x0C1F
	propCc             = 0x0E03
	propTo             = 0x0E04
	propText           = 0x1000
	propCompressedRTF  = 0x1009 // the text in compressed RTF
	propHTML           = 0x1013
	propName           = 0x3001
	propContent        = 0x3701
	propShortName      = 0x3704
	propFileName       = 0x3707
	propContentID      = 0x3712
	propInternetPage   = 0x3FDE
	propLocale         = 0x3FF1
	propCodePage       = 0x3FFD
	propFromSMTP       = 0x5D01
	propAuthorSMTP     = 0x5D02
	firstNamedProperty = 0x8000
)

// Named properties of appointments. An item stores them under these long IDs.
const (
	appointmentSet = 0x00062002 // the first four bytes of the GUID of PSETID_Appointment
	lidLocation    = 0x8208
	lidStart       = 0x820D
	lidEnd         = 0x820E
	lidRecurrence  = 0x8232
)

// Property types (MS-OXCDATA, 2.11.1).
const (
	typeInt32   = 0x0003
	typeObject  = 0x000D
	typeString8 = 0x001E
	typeUnicode = 0x001F
	typeTime    = 0x0040
	typeBinary  = 0x0102
)

// tag identifies a MAPI property of an Outlook item.
type tag struct{ id, kind uint16 }

// item is an Outlook message or attachment, read from a .msg file or from TNEF.
type item struct {
	props       map[tag][]byte
	attachments []*item
	embedded    *item // the message that an attachment holds
	bodyErr     error // why one version of the text could not be read
}

func newItem() *item { return &item{props: map[tag][]byte{}} }

func (it *item) text(id uint16, charset string) string {
	if b, ok := it.props[tag{id, typeUnicode}]; ok {
		units := make([]uint16, len(b)/2)
		for i := range units {
			units[i] = binary.LittleEndian.Uint16(b[2*i:])
		}
		return strings.TrimRight(string(utf16.Decode(units)), "\x00")
	}
	return decodeCharset(bytes.TrimRight(it.props[tag{id, typeString8}], "\x00"), charset)
}

func (it *item) number(id uint16) int {
	if b := it.props[tag{id, typeInt32}]; len(b) >= 4 {
		return int(binary.LittleEndian.Uint32(b))
	}
	return 0
}

// time formats the timestamp property with the given id in zone, or returns "" if it is
// missing. MAPI stores times in UTC, in units of 100 ns since 1601.
func (it *item) time(id uint16, zone *time.Location) string {
	const before1970 = 11644473600 // seconds
	b := it.props[tag{id, typeTime}]
	if len(b) < 8 {
		return ""
	}
	return time.Unix(int64(binary.LittleEndian.Uint64(b)/1e7)-before1970, 0).In(zone).Format("Mon, 2 Jan 2006 15:04 -0700")
}

// charset returns the encoding of the 8-bit strings of a message, or "" if it is unknown.
func (it *item) charset() string {
	return cmp.Or(charsetOf(it.number(propCodePage)), charsetOf(ansiPages[it.number(propInternetPage)]), charsetOf(localePage(it.number(propLocale))))
}

// sender returns the sender as "name <address>", or only the name if no e-mail address is stored.
// It skips the X.500 names that Exchange stores in place of addresses.
func (it *item) sender(charset string) string {
	name, addresses := it.text(propAuthor, charset), []uint16{propAuthorSMTP, propAuthorAddress}
	if from := it.text(propFrom, charset); name == "" || name == from {
		name, addresses = from, append(addresses, propFromSMTP, propFromAddress)
	}
	for _, id := range addresses {
		if address := it.text(id, charset); strings.Contains(address, "@") && !strings.HasPrefix(address, "/") && address != name {
			return name + " <" + address + ">"
		}
	}
	return name
}

func (r *reader) message(it *item, depth int) *Message {
	charset := it.charset()
	transport := parsePart([]byte(strings.TrimPrefix(it.text(propHeaders, charset), "Microsoft Mail Internet Headers Version 2.0\r\n")))
	from := it.sender(charset)
	if !strings.Contains(from, "@") {
		from = cmp.Or(transport.headerText("from"), from)
	}
	r.header("From", from)
	r.header("To", it.text(propTo, charset))
	r.header("Cc", it.text(propCc, charset))
	r.header("Date", cmp.Or(transport.headerText("date"), it.time(propSent, r.zone)))
	r.header("Subject", it.text(propSubject, charset))
	return r.finish(r.item(it, depth))
}

// item adds an Outlook item's appointment details and attachments to the message, and
// returns the item's text.
func (r *reader) item(it *item, depth int) body {
	if !r.enter(depth) {
		return body{}
	}
	charset := it.charset()
	class := strings.ToLower(it.text(propClass, charset))
	switch {
	case strings.HasPrefix(class, "ipm.appointment"), strings.HasPrefix(class, "ipm.schedule"), strings.HasPrefix(class, "ipm.microsoft schedule"):
		r.header("Start", cmp.Or(it.time(lidStart, r.zone), it.time(propStart, r.zone)))
		r.header("End", cmp.Or(it.time(lidEnd, r.zone), it.time(propEnd, r.zone)))
		r.header("Repeats", it.text(lidRecurrence, charset))
		r.header("Location", it.text(lidLocation, charset))
	case strings.HasPrefix(class, "ipm.contact"), strings.HasPrefix(class, "ipm.task"), strings.HasPrefix(class, "ipm.distlist"):
		r.lose(&r.Loss, r.warn("only the subject and notes of an Outlook contact or task are on the fax; to send its other fields, print it to a PDF file"))
	case strings.HasPrefix(class, "ipm.outlook.recall"):
		r.Recall = true
	case strings.HasSuffix(class, ".smime.multipartsigned") && len(it.attachments) == 1: // the attachment is the MIME message
		return r.part(parsePart(it.attachments[0].props[tag{propContent, typeBinary}]), false, depth+1)
	case strings.Contains(class, ".smime"):
		r.Sealed = true
	}
	var rest []body // the text after the first attachment
	for _, a := range it.attachments {
		id := a.text(propContentID, charset)
		f := File{
			Name:    cmp.Or(a.text(propFileName, charset), a.text(propShortName, charset), a.text(propName, charset), "file"),
			Content: a.props[tag{propContent, typeBinary}],
			Inline:  id != "",
		}
		switch {
		case a.embedded != nil:
			f.Mail = r.child().message(a.embedded, depth+1)
			r.attach(f)
		case f.Inline && officeResource.MatchString(f.Name):
		case generatedName.MatchString(f.Name) && htmlStart.Match(f.Content):
			rest = append(rest, body{html: decodeHTML(f.Content, ""), wasFile: true})
		case splitText.MatchString(f.Name) && !isDocument(f.Content):
			rest = append(rest, body{text: decodeText(f.Content, ""), wasFile: true})
		default:
			r.attach(f, contentURL(id), f.Name)
		}
	}
	return body{parts: append([]body{r.itemText(it, charset)}, rest...)}
}

func (r *reader) itemText(it *item, charset string) body {
	text := strings.ReplaceAll(it.text(propText, charset), "\r\n", "\n")
	page := cmp.Or(it.text(propHTML, charset), decodeHTML(it.props[tag{propHTML, typeBinary}], charsetOf(it.number(propInternetPage))))
	err := it.bodyErr
	if page == "" {
		rtf, errRTF := decompressRTF(it.props[tag{propCompressedRTF, typeBinary}])
		if errRTF == nil {
			page, errRTF = htmlOfRTF(rtf)
		}
		err = cmp.Or(err, errRTF)
	}
	if err != nil && page == "" && strings.TrimSpace(text) == "" {
		r.fail(err)
	}
	return body{parts: []body{{text: text}, {html: page}}, alternatives: true}
}

// otherPages names the Windows code pages that are not called windows-N or iso-8859-N.
var otherPages = map[int]string{
	866: "ibm866", 932: "shift_jis", 936: "gbk", 949: "euc-kr", 950: "big5", 10000: "macintosh", 20866: "koi8-r", 21866: "koi8-u",
	50220: "iso-2022-jp", 50221: "iso-2022-jp", 50222: "iso-2022-jp", 51932: "euc-jp", 51949: "euc-kr", 54936: "gb18030", 65001: "utf-8",
}

// charsetOf returns the name of a Windows code page, or "".
func charsetOf(page int) string {
	switch {
	case page == 874, page >= 1250 && page <= 1258:
		return fmt.Sprintf("windows-%d", page)
	case page > 28590 && page <= 28605:
		return fmt.Sprintf("iso-8859-%d", page-28590)
	}
	return otherPages[page]
}

// ansiPages maps the code page in which a message travelled to the one in which Windows
// stores the same script.
var ansiPages = map[int]int{
	874: 874, 932: 932, 936: 936, 949: 949, 950: 950, 1250: 1250, 1251: 1251, 1252: 1252, 1253: 1253, 1254: 1254, 1255: 1255, 1256: 1256, 1257: 1257, 1258: 1258,
	20866: 1251, 21866: 1251, 28591: 1252, 28592: 1250, 28594: 1257, 28595: 1251, 28596: 1256, 28597: 1253, 28598: 1255, 28599: 1254, 28605: 1252,
	50220: 932, 50221: 932, 50222: 932, 51932: 932, 51949: 949, 54936: 936,
}

// localePage returns the code page of a Windows locale (MS-LCID). It returns 0 for Western
// and unknown locales, whose text is recognized by its content.
func localePage(locale int) int {
	if locale == 0x0404 || locale == 0x0C04 || locale == 0x1404 { // traditional Chinese
		return 950
	}
	return languagePages[locale&0x3FF]
}

var languagePages = map[int]int{
	0x01: 1256, 0x02: 1251, 0x04: 936, 0x05: 1250, 0x08: 1253, 0x0D: 1255, 0x0E: 1250, 0x11: 932, 0x12: 949, 0x15: 1250, 0x18: 1250, 0x19: 1251,
	0x1B: 1250, 0x1E: 874, 0x1F: 1254, 0x22: 1251, 0x23: 1251, 0x24: 1250, 0x25: 1257, 0x26: 1257, 0x27: 1257, 0x2A: 1258,
}

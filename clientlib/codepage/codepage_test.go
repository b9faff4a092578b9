package codepage

import (
	"strings"
	"testing"
)

// encode converts text to the named encoding.
func encode(t testing.TB, text, name string) []byte {
	t.Helper()
	for _, c := range charsets {
		if c.name == name {
			raw, err := c.encoding.NewEncoder().Bytes([]byte(text))
			if err != nil {
				t.Fatalf("%s has not all of %q: %v", name, text, err)
			}
			return raw
		}
	}
	t.Fatalf("there is no code %s", name)
	return nil
}

// texts are sample texts and the encodings commonly used for them.
var texts = []struct{ name, codes, text string }{
	{"German", "windows-1252 iso-8859-15 cp850 cp437 windows-1250 windows-1254 macintosh",
		"Sehr geehrte Frau Müller,\r\nanbei die Überweisung für Ihren Patienten. Mit freundlichen Grüßen\r\nPraxis Dr. Schäfer"},
	{"a German word", "windows-1252 cp850 cp437", "Grüße"},
	{"German capitals", "windows-1252 cp850", "ÄRZTLICHE BESCHEINIGUNG ÜBER DIE GRÖSSE DER RÄUME"},
	{"euros", "windows-1252 iso-8859-15 cp858", "Der Betrag von 25 € ist bis Ende März zu zahlen."},
	{"French", "windows-1252 iso-8859-15 cp850 cp437 macintosh",
		"Chère Madame,\nveuillez trouver ci-joint le résultat des analyses demandées à l'hôpital. Le patient a été opéré où il était prévu."},
	{"French with quotation marks", "windows-1252 macintosh", "L’été dernier, le médecin a écrit : « c’est terminé » – voilà."},
	{"œuvre", "windows-1252 iso-8859-15 macintosh", "Le cœur et la sœur du patient, à l'œuvre en été."},
	{"Spanish", "windows-1252 cp850 cp437", "El señor Muñoz llegará mañana por la tarde. ¿Cuándo está el médico en la clínica?"},
	{"Danish", "windows-1252 cp850", "Kære kollega, patienten er på afdelingen og bør ses i næste uge, også af øjenlægen."},
	{"Polish", "windows-1250 iso-8859-2 cp852",
		"Szanowna Pani, proszę o przesłanie wyników badań pacjenta. Został on przyjęty do szpitala w zeszłym tygodniu. Dziękuję."},
	{"Czech", "windows-1250 iso-8859-2 cp852", "Vážená paní doktorko, posílám zprávu o pacientovi, který byl přijat na naše oddělení. Děkuji za spolupráci."},
	{"Hungarian", "windows-1250 iso-8859-2 cp852", "Tisztelt Doktornő! A beteg leleteit csatoltan küldöm, kérem, hogy a műtétről értesítsen."},
	{"Russian", "windows-1251 koi8-r cp866 iso-8859-5",
		"Уважаемая Анна Петровна!\nНаправляем результаты обследования пациента. Просим подтвердить получение этого письма."},
	{"a few Russian words", "windows-1251 koi8-r cp866 iso-8859-5", "Добрый день, коллеги"},
	{"Russian capitals", "windows-1251 koi8-r cp866 iso-8859-5", "СПРАВКА О СОСТОЯНИИ ЗДОРОВЬЯ ПАЦИЕНТА ДЛЯ ПРЕДЪЯВЛЕНИЯ ПО МЕСТУ РАБОТЫ"},
	{"Ukrainian", "windows-1251 koi8-u", "Шановні колеги, надсилаємо результати обстеження пацієнта та просимо підтвердити їх отримання."},
	{"Greek", "windows-1253 iso-8859-7", "Αγαπητοί συνάδελφοι, σας στέλνουμε τα αποτελέσματα των εξετάσεων του ασθενούς από το νοσοκομείο."},
	{"Turkish", "windows-1254", "Sayın doktor, hastanın sonuçlarını gönderiyoruz. Lütfen bu yazıyı aldığınızı bildiriniz. Teşekkür ederiz, iyi çalışmalar."},
	{"a table", "cp437 cp850", "┌──────────┬───────┐\r\n│ Name     │ Größe │\r\n├──────────┼───────┤\r\n│ Müller   │   180 │\r\n└──────────┴───────┘\r\n"},
	{"a table of double lines", "cp437 cp866", "╔══════╦═════╗\r\n║Item  ║Price║\r\n╟──────╫─────╢\r\n║Paper ║   12║\r\n╚══════╩═════╝\r\n"},
	{"a Russian table", "cp866", "┌────────────┬─────┐\n│ Пациент    │ Рост│\n├────────────┼─────┤\n│ Иванова    │  165│\n└────────────┴─────┘\n"},
	{"Japanese", "shift-jis", "お世話になっております。検査の結果をファックスでお送りします。よろしくお願いいたします。"},
	{"Japanese names", "shift-jis", "氏名,会社,FAX\n山田太郎,東京銀行,0301\n佐藤花子,中央病院,0302\n"},
	{"Chinese", "gb18030", "您好,请查收附件中的检查结果。如有问题,请与我们联系。谢谢!"},
	{"Chinese names", "gb18030", "Name,Company,Fax\n王小明,北京第一法院,0301\n欧阳娜,上海银行,0302\n"},
	{"Chinese of Taiwan", "big5", "您好,請查收附件中的檢查結果。如有問題,請與我們聯絡。謝謝!"},
	{"Chinese names of Taiwan", "big5", "Name,Company,Fax\n王小明,臺北地方法院,0301\n陳美玲,中央醫院,0302\n"},
	{"Korean", "euc-kr", "안녕하세요. 검사 결과를 팩스로 보내 드립니다. 확인 부탁드립니다."},
	{"Korean names", "euc-kr", "Name,Company,Fax\n김민수,서울중앙지방법원,0301\n이영희,국민은행,0302\n"},
	{"English", "windows-1252 cp850 cp437", "Please find enclosed the résumé of our new naïve colleague. He is at the café."},
	{"a footnote", "windows-1252", "Please pay the price¹ of the licence with a money order¹.\n¹ That is the price for the first year."},
	{"pounds", "windows-1252 cp850", "The price of the beds is £250 for each of them."},
	{"degrees", "windows-1252 cp850", "The temperature of the room was 21 °C, and that of the patient 38,5 °C."},
}

// Read detects the right encoding, or one that yields the same text.
func TestRead(t *testing.T) {
	for _, c := range texts {
		for name := range strings.FieldsSeq(c.codes) {
			got := Read(encode(t, c.text, name))
			if got.Text != c.text || !got.Good {
				t.Errorf("%s in %s is taken for %s (good %v): %.80q", c.name, name, got.Code, got.Good, got.Text)
			}
			if !got.Sure && len(c.text) > 60 {
				t.Errorf("%s in %s: it is not sure that it is in %s", c.name, name, got.Code)
			}
		}
	}
}

// A long ASCII prefix does not prevent detection.
func TestLong(t *testing.T) {
	text := strings.Repeat("plain words in a line of a log\n", 5000) + texts[0].text
	if got := Read(encode(t, text, "cp850")); got.Text != text || !got.Sure {
		t.Errorf("the text is taken for %s, want cp850 for sure", got.Code)
	}
}

// Ambiguous input is reported as not sure.
func TestAmbiguous(t *testing.T) {
	for _, raw := range []string{"\xa4", "x \xe6 y", "\xc1\xc2"} {
		if got := Read([]byte(raw)); got.Sure {
			t.Errorf("%q is surely in %s: %q", raw, got.Code, got.Text)
		}
	}
}

// letters has characters beyond ASCII for each encoding. The bytes are those of Python's codecs.
var letters = map[string]struct{ raw, text string }{
	"windows-1252":   {"\xf0\x80", "ð€"},
	"iso-8859-15":    {"\xbd", "œ"},
	"cp850":          {"\xd5", "ı"},
	"cp437":          {"\x82\x9d", "é¥"},
	"cp858":          {"\x9b\xd5", "ø€"},
	"windows-1250":   {"\xb9", "ą"},
	"iso-8859-2":     {"\xb1", "ą"},
	"cp852":          {"\x88", "ł"},
	"windows-1251":   {"\xe6", "ж"},
	"koi8-r":         {"\xd6\xa4", "ж╓"},
	"koi8-u":         {"\xa4", "є"},
	"cp866":          {"\xa6", "ж"},
	"iso-8859-5":     {"\xd6", "ж"},
	"windows-1253":   {"\xa2", "Ά"},
	"iso-8859-7":     {"\xb6", "Ά"},
	"windows-1254":   {"\xf0\x80", "ğ€"},
	"windows-1257":   {"\xeb\x80", "ė€"},
	"macintosh":      {"\x9f", "ü"},
	"shift-jis":      {"\x82\xa0", "あ"},
	"gb18030":        {"\xc7\xeb", "请"},
	"big5":           {"\xbd\xd0", "請"},
	"euc-kr":         {"\xc7\xd1", "한"},
	"iso-8859-1":     {"\xf0", "ð"},
	"iso-8859-9":     {"\xf0", "ğ"},
	"iso-8859-13":    {"\xeb\xa5", "ė„"},
	"iso-8859-16":    {"\xba", "ș"},
	"cp855":          {"\xe9", "ж"},
	"cp865":          {"\x9b\xaf", "ø¤"},
	"x-mac-cyrillic": {"\x86", "Ж"},
	"euc-jp":         {"\xa4\xa2", "あ"},
	"utf-8":          {"\xc3\xbc", "ü"},
}

func TestDecode(t *testing.T) {
	for _, name := range Names() {
		sample, ok := letters[name]
		if !ok {
			t.Errorf("letters lacks the encoding %s", name)
		}
		want := "Fax " + sample.text
		got, known := Decode([]byte("Fax "+sample.raw), name)
		if !known || got != want {
			t.Errorf("%s: got %q, %v; want %q, true", name, got, known, want)
		}
	}
	if got, known := Decode([]byte{'a', 0x81}, "windows-1252"); !known || got != "a\ufffd" {
		t.Errorf("a byte without a meaning gives %q", got)
	}
	if _, known := Decode([]byte("a"), "ebcdic"); known {
		t.Error("ebcdic is known")
	}
}

func TestReadMixed(t *testing.T) {
	const chinese = "请将检查结果传真给我们，谢谢。"
	for raw, want := range map[string]string{
		"Tél. confirmé à midi \xae \xbe":      "Tél. confirmé à midi ® ¾",
		string(encode(t, chinese, "gb18030")): chinese,
	} {
		if got := ReadMixed([]byte(raw)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUmlautIsNoQuotationMark(t *testing.T) {
	if got := Read([]byte("File,Time,Direction,To\n\xdcberweisung.tif,2024-01-01,in,\n")).Text; !strings.Contains(got, "Überweisung") {
		t.Errorf("got %q, want it to contain Überweisung", got)
	}
}

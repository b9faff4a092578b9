package codepage

import (
	"slices"
	"strings"
	"unicode"
)

// language holds the data for recognizing a language: its non-ASCII letters, most frequent
// first, and its most common words. For CJK languages it holds no words, only the
// characters that are frequent in text and names.
type language struct{ letters, words string }

var languages = [...]language{
	{"éïèñüö", "the of and to in is you that for with are at he please"}, // English, with loanwords
	{"äüößé", "der die und das nicht ist ein eine für mit von zu auf den dem bitte"},
	{"éèàêçùâôîûïëœ", "le la les des et est une un pour dans que vous par au du en il a à été où"},
	{"óíáéñúü", "de la que el en los las por para con una del se no"},
	{"ãçáéóêíõâúàô", "de que não para com uma os da do em as no"},
	{"èàòùéì", "di che il la per non una sono della del con è e"},
	{"äöåé", "och att det som en på är av för med den till ja on ei se hän"},
	{"åøæé", "og det er til på en at som ikke av for med den af"},
	{"ëéïöè", "het een van en de dat niet voor met op"},
	{"íáðéóþöúæý", "og að í er á sem ekki það til"},
	{"łąężśćóńź", "w i na nie się do jest z że to od dla oraz za"},
	{"íáéěřýžčšůúťďňóľĺŕôä", "a je se na v že do pro od sa to si po za"},
	{"áéőöóíüúű", "a az és hogy nem egy is van meg ez"},
	{"ăîâşţșț", "de la în a este cu pe nu din să și şi"},
	{"čšžćđ", "je i u se na da za ne od in v"},
	{"ıüşçöğİâ", "ve bir bu için ile de da olarak en"},
	{"ėšųūžįčąę", "ir yra kad su iš į ne tai"},
	{"āīēšņļūķģčž", "un ir ar no ka uz par tas"},
	{"äõüöšž", "ja on ei et see ka oli"},
	{"оеаинтсрвлкмдпуяыьгзбчйхжшюцщэфъё", "и в не на я что с по к для от из за это как"},
	{"оаинветріслкдумпязьбгчйхїжюцшщєфґ", "і в не на що з та до у за для від"},
	{"аиоенратисвклпумдзбгяъчцйжщхшюфь", "и на да се за е от в с не"},
	{"аоиенрсјутвкдмлпгзбчњљжшцхћђфџѓќѕ", "и је у да се на за од не"},
	{"αοιετσνηυρπκμλωςάίόγέδήθχύφβώξζψϊϋ", "και το να η ο του της τα με για από την των είναι στο"},
	{"のいにはたをがるでしとなてれさかまうっりこくらもきおすせけつろめごだよむぎげばびぐべどじぶぼず日本人大会社年事務所東京都市区町田山川中村木佐藤鈴高橋伊渡辺小林加吉井松清上森池阿部石前岡長谷後原近坂遠青福西太郎子美院病行銀裁判電話番号氏名様", ""},
	{"的一是不了在人有我他这个们中来上大为和国地到以说时要就出会可也你对生能而得于下自年过发后作用道行所家事成方多经法学如都同现当动面定天分还进好小部主理心本前开公工明性知全关正业外高间由重物文体政相利等产新制加西月合回特代内信表化位门通教东提立员水名处平系气安报结建务件计管市区保科司院传真电话姓单医银请您谢附李王张刘陈杨黄赵吴周徐孙马朱胡郭何林罗梁宋郑韩唐冯董程曹袁邓许沈曾彭吕苏卢蒋蔡贾丁魏薛叶余潘杜戴夏钟汪田任姜范石姚谭廖伟芳娜敏静丽强磊军洋勇艳杰娟涛超秀霞刚桂英华", ""},
	{"的一是不了在人有我他這個們中來上大為和國地到以說時要就出會可也你對生能而得於下自年過發後作用道行所家事成方多經法學如都同現當動面定天分還進好小部主理心本前開公工明性知全關正業外高間由重物文體政相利等產新制加西月合回特代內信表化位門通教東提立員水名處平系氣安報結建務件計管市區保科司院傳真電話姓單醫銀請您謝附陳林黃張李王吳劉蔡楊許鄭洪郭邱曾廖賴徐周葉蘇莊呂江何蕭羅潘簡朱鍾彭游詹胡施沈余盧梁趙顏柯翁魏孫戴范宋鄧杜侯曹薛傅丁溫紀蔣志淑芬美玲雅婷怡君俊傑", ""},
	{"이다는에의를을가은로한하고지도서사기어자아시나인부전대리일정과수해원제장관만보라주상세계국공여그등니습드합감요구영미경진선동호성김박최강조윤임오신안송황홍유문양손배백허남심노병법팩스화번회행민현준우희숙", ""},
}

// Scores for evidence for and against a decoding.
const (
	bestLetter  = 30  // a language's most frequent letter; rarer letters score less
	commonWord  = 20  // per occurrence
	goodSymbol  = 10  // such as a quotation mark next to a word
	strange     = -30 // a letter foreign to the language, or a rare symbol
	impossible  = -60 // upper case after lower case, or a symbol inside a word
	invalidByte = -90 // undecodable bytes and control characters
)

// commonSymbols are the non-ASCII symbols found in ordinary text.
const commonSymbols = "“”„‚‘’«»‹›–—…•€£¥§°©®™±×№µ¿¡、。・ー「」\u00a0"

// score rates how well text fits the most likely language; higher is better. ASCII text scores
// only for common words such as "the".
func score(text string) int {
	letters := map[rune]int{}
	words := map[string]int{}
	sum := strange * max(0, strings.Count(text, "‹")-strings.Count(text, "›")) // Windows-1252's Ü, read as Macintosh text
	var word []rune
	runes := []rune("  " + text + "  ")
	for i := 2; i < len(runes)-1; i++ {
		r := runes[i]
		if isLetter(r) {
			word = append(word, unicode.ToLower(r))
		} else if len(word) > 0 {
			words[string(word)]++
			word = word[:0]
		}
		if r < 0x80 {
			continue
		}
		s := scoreRune(runes[i-2], runes[i-1], r, runes[i+1])
		if sum += s; s == 0 && len(word) > 0 && (isLetter(runes[i-1]) || isLetter(runes[i+1])) {
			letters[unicode.ToLower(r)]++
		}
	}
	var languageScores []int
	for i := range languages {
		languageScores = append(languageScores, languages[i].score(letters, words))
	}
	return sum + slices.Max(languageScores)
}

func (l *language) score(letters map[rune]int, words map[string]int) (sum int) {
	all := []rune(l.letters)
	for r, n := range letters {
		points := strange
		switch i := slices.Index(all, r); {
		case i >= 0 && l.words == "":
			points = bestLetter
		case i >= 0:
			points = bestLetter * (len(all) - i) / len(all)
		case l.words == "" && r < 0xff00 && isCJK(r):
			points = goodSymbol
		}
		sum += points * n
	}
	for word := range strings.FieldsSeq(l.words) {
		sum += commonWord * words[word]
	}
	return sum
}

// scoreRune rates how plausible the non-ASCII character r is, given the two characters to its
// left and the one to its right. A plausible letter scores 0.
func scoreRune(farLeft, left, r, right rune) int {
	switch {
	case r == unicode.ReplacementChar, r < 0xa0:
		return invalidByte
	case isLetter(r):
		if isCJK(r) && !isCJK(left) && !isCJK(right) { // such as 癈, which is °C in another encoding
			return strange
		}
		return scoreLetter(farLeft, left, r, right)
	case isBox(r):
		return scoreBox(left, r, right)
	case strings.ContainsRune("²³ºª½¼¾", r): // as in 12 m², nº 3, 1½
		if !isLetter(right) && (!isLetter(left) || strings.ContainsRune("mnN", left)) {
			return goodSymbol
		}
		return strange
	case r == '¹' && unicode.IsLetter(left) && !isLetter(right) && !unicode.IsDigit(right): // a footnote
		return goodSymbol
	case r == '№' && unicode.IsLetter(left) && left < unicode.MaxASCII: // the same byte in Windows-1251
		return strange
	case isLetter(left) && isLetter(right) && !strings.ContainsRune("’·\u00ad", r):
		return impossible
	case strings.ContainsRune(commonSymbols, r):
		return goodSymbol
	}
	return strange
}

// scoreLetter penalizes a letter that makes its word implausible: mixed scripts, irregular
// capitalization, or the same letter three times in a row.
func scoreLetter(farLeft, left, r, right rune) int {
	switch {
	case isLetter(left) && scriptOf(left) != scriptOf(r), isLetter(right) && scriptOf(right) != scriptOf(r),
		unicode.IsUpper(r) && unicode.IsLower(left),
		unicode.IsUpper(r) && unicode.IsUpper(left) && unicode.IsLower(right),
		unicode.IsLower(r) && unicode.IsUpper(left) && unicode.IsUpper(farLeft),
		r == left && r == farLeft:
		return impossible
	}
	return 0
}

// scoreBox rates how plausible a box-drawing character is. Such characters normally touch
// each other; a vertical bar may also touch a word.
func scoreBox(left, r, right rune) int {
	switch upright := r == '│' || r == '║'; {
	case upright && !isLetter(left), upright && !isLetter(right),
		isBox(left) && (isBox(right) || unicode.IsSpace(right)), unicode.IsSpace(left) && isBox(right):
		return goodSymbol
	case upright, unicode.IsSpace(left) && unicode.IsSpace(right):
		return strange
	}
	return impossible
}

func isLetter(r rune) bool { return unicode.IsLetter(r) && !strings.ContainsRune("µªºƒ", r) }

func isBox(r rune) bool { return r >= 0x2500 && r < 0x25a0 }

func isCJK(r rune) bool {
	return r >= 0x2e80 && unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul)
}

func scriptOf(r rune) int {
	for i, t := range [...]*unicode.RangeTable{unicode.Latin, unicode.Cyrillic, unicode.Greek, unicode.Hangul} {
		if unicode.Is(t, r) {
			return i
		}
	}
	return -1
}

package table

// Keywords in column names, normalized, in European and East Asian languages. The first
// match wins.
var (
	telWords = words(`phone telefon teléfon telefoon telefón telefõ téléph teleph teleno tel tlf tfn puhelin telefun тел τηλ 電話 电话 電話番号 puh
		tālru talru guthán fón sími sími tél telefown fhóin ghutháin 전화 טלפון هاتف 宅电`)
	mobileWords = words(`mobil móvil movil mobiel mobiil telemóv telemov cell cel portable handy natel gsm matkap kännyk komórk komork мобил мобіл стільн κινητ 携帯 手机 手機 mobails fónpóca farsími mobitel ċellul póca phóca переносн móvel 移动 移動 行動 휴대 נייד ceptel prenosni`)
	homeWords   = words(`home privat privé prive particular person domicil casa hemma hem hjem heima koti domáci domác domů domov domowy dom thuis otthon lakás acasă домаш оселя σπίτι οικία 自宅 住宅 家庭 residên ev kodu mājas namų baile ab residen kuć kodu kodune taddar otthoni 住家 집 家用 宅电`)
	pagerWords  = words(`pager personsök bipper busca cercaper пейджер ポケベル 寻呼 personsøk personsøg beeper pieper személyhív пейдж βομβητ hakulait peiler peidžer gaviklio pozivnik 呼叫 çağrıcihaz ポケットベル glaoire csipogó semafoon çağrı`)
	mailWords   = words(`mail courriel correoele correioele postaele poștăele poștaele epost epošt epast elpašt sähköp meiliaad элпочт электронн електронн епошт епощ имейл ηλεκτρονικ メール 邮件 郵件 邮箱 messagerie elektronikus ríomhph tölvup 이메일 courrierélec ηλαλληλογραφ елпошт`)
	aboutMail   = words(`type typ tipo display anzeige affich name nom nombre mostr codepostal postnummer postiindeks klient client program`)
)

// texts lists the full column names of each text field.
var texts = map[string][]string{
	"name": words(`name fullname displayname fileas anzeigename nomcomplet nomafichado nombreparamostrar nombrecompleto nomecompleto nomeexibido visningsnavn visningsnamn weergavenaam
		volledigenaam koko-nimi kokonimi näyttönimi nazwawyświetlana zobrazovanéjméno celéjméno zobrazenémeno teljesnév megjelenítendőnév numecomplet 表示名 氏名 姓名 显示名称 фио отображаемоеимя ονοματεπώνυμο
		adsoyad görünenad täisnimi pilnsvārds vardaspavardė polnoime punoime nom+prénom
		navn namn naam nimi nazwa név displayas nomàafficher показваноиме εμφανιζόμενοόνομα nombremostrado kuvatavnimi ainmtaispeána imezaprikaz megjelenőnév nomevisualizzato
		asmenvardis rādāmaisvārds fulltnavn visnavn wyświetlananazwa nomedeexibição numedeafișat zobrazovanémeno prikazanoime görüntülenecekad імядляпоказу 顯示名稱 名前 お名前 名称 名稱 이름 שם
		formattedname форматираноиме formátovanéjméno formateretnavn formatiertername μορφοποιημένοόνομα nombreformateado vormindatudnimi muotoiltunimi nomformaté
		ainmformáidithe formázottnév nomeformattato formatuotasvardas formatētsvārds formattertnavn opgemaaktenaam sformatowananazwa nomeformatado numeformatat полноеимя
		formátovanémeno oblikovanoime formateratnamn форматованеім'я biçimlendirilmişad フォーマットされた名前 格式化姓名 格式化名稱`),
	"given": words(`firstname givenname vorname given prénom nombre nome primeironome fornavn förnamn voornaam etunimi imię křestníjméno jméno krstnémeno meno keresztnév utónév prenume собственоиме
		ім'я имя имя1 όνομα 名 名字 ad adı eesnimi vārds vardas ime skírnarnafn fornafn fornamn céadainm isem
		име ainm fornafn
		nomepróprio danoime verilenad tilltalsnamn δοσμένοόνομα 指定名稱`),
	"family": words(`lastname familyname surname nachname familienname family nom nomdefamille apellidos apellido cognome sobrenome apelido últimonome efternavn efternamn etternavn achternaam sukunimi nazwisko
		příjmení priezvisko vezetéknév családnév nume numedefamilie фамилия фамилно прізвище επώνυμο επίθετο 姓 soyad soyadı perekonnanimi uzvārds pavardė priimek prezime eftirnafn sloinne kunjom
		фамилноиме 姓氏 sloinne
		jménorodiny όνομαοικογενείας családinév`),
	"company": words(`company companyname firmenname organisationname raisonsociale razónsocial ragionesociale bedrijfsnaam organization organisation organizationname organization1name firma société entreprise organización empresa organização azienda società organizzazione virksomhed företag bedrijf organisatie
		yritys organisaatio firma organizacja společnost organizace spoločnosť organizácia cég szervezet companie organizație компания организация фирма компанія організація εταιρεία οργανισμός 会社 会社名 勤務先 組織 公司 单位 組織名
		şirket kuruluş ettevõte organisatsioon uzņēmums organizācija įmonė organizacija podjetje tvrtka selskap bedrift fyrirtæki cuideachta kumpanija
		firmă järjestö eagras organisasjon firmaorganizacja įstaiga kurum 기업 회사
		установа 组织`),
	"department": words(`department organizationdepartment organization1department abteilung service departamento reparto dipartimento afdeling avdelning osasto dział oddělení oddelenie osztály departament отдел відділ τμήμα
		部署 部门 部門 bölüm departman osakond nodaļa skyrius oddelek odjel avdeling deild roinn
		részleg dipartiment setor padalinys 科室
		département departaments`),
	"title": words(`title jobtitle organizationtitle organization1title position titreprofessionnel fonction puesto cargo posizione qualifica mansione jobtitel berufsbezeichnung stilling stillingsbetegnelse befattning tjänstetitel
		functie functietitel tehtävänimike stanowisko funkce pracovnípozice funkcia pracovnápozícia beosztás funcție funcția должность посада длъжност θέση θέσηεργασίας 役職 職務 职务 职位 unvan işunvanı ametinimetus amats pareigos
		delovnomesto radnomjesto yrkestittel starfsheiti
		arbeitstitel pozice τίτλοςεργασίας amet ammattinimi profession poslovnatitula amatanosaukums jobbtittel werkfunctie profissão službeninaziv teidealpoist titolutaxxogħol 職稱
		teideal`),
	"notes": words(`notes note notizen bemerkungen remarques commentaires notas observaciones annotazioni bemærkninger noter anteckningar notities muistiinpanot uwagi notatki poznámky jegyzetek megjegyzések заметки примечания нотатки бележки σημειώσεις メモ 備考 备注 備註 notlar märkmed piezīmes pastabos opombe bilješke notater
		märkused nótaí megjegyzés aantekeningen beležke примітки 注释 附註 anmerkung anmerkungen kommentar comments
		забележка poznámka notiz σημείωση nota märkus huomautukset nóta pastaba piezīme merknad notitie notatka observação notă заметка opomba anteckning примітка not`),
	"categories": words(`categories groupmembership labels kategorien catégories categorías categorie categorias kategorier categorieën luokat kategorie kategórie kategóriák categorii категории категорії κατηγορίες 分類 类别 kategoriler`),
	"favourite":  {"favourite"},
	"uid":        {"uid"},
}

// workWords mark a work number.
var workWords = words(`business work company bureau trabajo trabalho lavoro ufficio geschäft dienst arbeit arbejd arbeid arbet työ praca służb firm práce prác munka serviciu рабоч служеб робоч εργασ 会社 勤務 单位 商务 公司 iş töö darb zakelij profission empresa vinnu obair emprego comercial werk zam hivatal munkahely služb posao poslu poslov xogħol gnó oibre 商務 工作 роб uff рабоч dienst επιχείρ professionn verslo pracy afaceri 办公 辦公`)

// Some fax programs store dialling codes in separate columns, such as Fax Country Code and
// Fax Area Code.
var (
	countryWords = words(`countrycode ländervorwahl landesvorwahl landeskennzahl landcode indicatifpays`)
	areaWords    = words(`areacode citycode vorwahl ortsvorwahl indicatif prefisso prefijo netnummer kierunkowy`)
)

// addressCountries are whole names of columns with the country of an address.
var addressCountries = words(`country countrycode countryname countryregion businesscountry businesscountryregion workcountry mailingcountry address1country
	land landregion landgeschäftlich landregiongeschäftlich ländercode länderkürzel lkz staat nation pays paysrégion país paísregión pais paese nazione kraj země maa ülke 国 国名 国家`)

// Whole names of columns that stand in for a missing name or company column.
var (
	fallbackNames = words(`contact contactname contactperson recipient recipientname receiver addressee to toname attention attn customer customername client clientname
		provider providername physician physicianname doctor doctorname empfänger empfängername kontakt kontaktname ansprechpartner kunde kundenname arzt
		destinataire nomducontact destinatario destinatário contacto contatto contato ontvanger contactpersoon modtager mottaker mottagare vastaanottaja odbiorca
		příjemce получатель 宛先 宛名 收件人 联系人`)
	fallbackCompanies = words(`business businessname accountname tocompany practice practicename facility facilityname institution clinic clinicname hospital
		hospitalname pharmacy pharmacyname vendor vendorname supplier suppliername firm firmname unternehmen praxis einrichtung apotheke klinik behörde`)
)

// kindHeadings are whole names of columns that give the kind of a number.
var kindHeadings = words(`type typ tipo kind art numbertype phonetype nummerntyp`)

// Whole words in the names of columns that mention fax.
var (
	// faxNumberWords make up the names that can only mean a fax number.
	faxNumberWords = words(`fax faks télécopie факс φαξ 传真 傳真 ファックス 팩스 telefax facsimile faxnummer faxnumber faxnr faxno number nummer no nr num business work office home other`)
	// aboutFax mark a column with facts about faxes.
	aboutFax = words(`opt optout optin consent permission allowed enabled id count pages date status sent received ext extension pin password cost
		datum seiten anzahl erlaubt einwilligung durchwahl`)
	// secondaryWords mark a fax number that is not the main one.
	secondaryWords = words(`other second secondary alt alternate alternative backup weiteres autre otro altro`)
	// senderWords mark the sender's number, as in the data of a mail merge.
	senderWords = words(`sender from our reply return absender absenderfax rückfax antwortfax expéditeur remitente remetente mittente afzender`)
)

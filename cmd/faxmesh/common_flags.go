package main

// commonFlags lists the flags that --help shows first, for each command that has many.
var commonFlags = map[string]string{
	"send":                 "wait cover to-name subject comments at dest recipients join",
	"resend":               "to wait",
	"preview":              "out show resolution pages",
	"book add":             "fax company shared",
	"book edit":            "fax name company shared",
	"admin activity":       "account fax from until export",
	"admin department add": "number member supervisor",
	"admin department set": "number member supervisor remove",
	"admin dialplan add":   "site node lines",
	"admin rule add":       "called caller account department mail print folder",
}

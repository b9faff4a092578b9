// Package releases tests that programs get the same results from the previous release and from the work tree.
//
// It runs the stories in testdata/day against a cluster of each. A line of a story is one of:
//
//	person NAME FLAG...       adds an account, with a login and an API token
//	receive NAME NUMBER       has a fax of two pages arrive, whose ID is then $NAME; flags of send may follow
//	listen NAME [STATUS]      starts a receiver of webhooks, whose URL is then $NAME; it responds with STATUS or 200
//	await WHO PATH TEXT       waits until the response of the API contains a text
//	look                      records the story's faxes, everybody's inbox, and the events and webhooks since the last look
//	WHO faxmesh ARG...        runs the command line
//	WHO program ARG...        runs testdata/program
//	WHO METHOD PATH [BODY]    sends an API request
//	WHO web PATH [FORM]       loads a page or posts a form; only the status is recorded
//	WHO pages faxmesh ARG...  follows a list to its end, as does "WHO pages GET PATH"
//
// WHO is a person, or a variable with an API token. "NAME = " before WHO stores the result's secret or ID
// in $NAME, and "! " marks a step that the previous release refuses. Single quotes group words.
// An API path omits /api/v1, and the fields of a form are separate words.
//
// Further variables are $busy and $unknown (numbers), $manual (a path), $today and $nextweek (dates),
// $later (a time), and $NAME_sent, the job behind a received fax.
//
// The stories run in the order of their names, and share accounts and settings. A look is added to each. Its
// faxes are then deleted, so that a difference does not spread. Times and the wording of errors are not
// compared. With -from or -stories, testdata/corrections.txt does not apply.
package releases

// Package releases tests that programs get the same results from the previous release and from the work tree.
//
// It runs the stories in testdata/day against a cluster of each. A line of a story is one of:
//
//	person NAME FLAG...       adds an account, with a login and an API token
//	receive NAME NUMBER       has a fax of two pages arrive, whose ID is then $NAME; flags of send may follow
//	await WHO PATH TEXT       waits until the response of the API contains a text
//	look                      records the story's faxes, everybody's inbox, and the events since the last look
//	WHO faxmesh ARG...        runs the command line
//	WHO program ARG...        runs testdata/program
//	WHO METHOD PATH [BODY]    sends an API request
//	WHO web PATH [FORM]       loads a page or posts a form; only the status is recorded
//	WHO pages faxmesh ARG...  follows a list to its end, as does "WHO pages GET PATH"
//
// WHO is a person, or a variable with an API token. "NAME = " before WHO stores the result's secret or ID
// in $NAME, and "! " marks a step that the previous release refuses. Single quotes group words.
// A story ends with a look. Its faxes are then deleted, so that a difference does not spread.
package releases

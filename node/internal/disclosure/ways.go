// Package disclosure records who was shown or handed the content of a fax, and traces those entries
// through the activity record.
//
// All content that leaves a node other than by fax passes Recorder.Record first: the desk calls it
// for people and programs, and the delivery queue for mail, printers, folders and webhooks. A copy
// that is sent by fax is recorded by the ledger command that creates it.
package disclosure

import (
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/activity"
)

// The actions that a Recorder writes, besides the listings.
const (
	view         = activity.View
	download     = activity.Download
	browserPrint = activity.BrowserPrint
	receipt      = activity.Receipt
	recording    = activity.RecordingDownload
	handOut      = activity.HandOut
)

// The periods within which repeats are one entry.
const (
	viewPeriod     = 10 * time.Minute
	listPeriod     = 8 * time.Hour      // a list stays open all day, and refreshes itself
	deliveryPeriod = 7 * 24 * time.Hour // longer than any delivery is retried
)

// A Way is a kind of disclosure.
type Way struct {
	action, detail string
	target         string        // see fax.ActivityValues
	period         time.Duration // 0 if every disclosure is an entry
	instance       string        // tells apart disclosures that are no repeats of each other
}

// The ways without particulars.
var (
	Viewed     = Way{action: view, period: viewPeriod}
	ViewedText = Way{action: view, detail: "text", period: viewPeriod}
	Fetched    = Way{action: view, detail: "downloaded", period: viewPeriod} // by a program, which gets the whole file
	Listed     = Way{action: activity.List, period: listPeriod}
	Found      = Way{action: activity.Search, period: viewPeriod}
	Receipt    = Way{action: receipt} // which reproduces a page
)

// Downloaded is the way of pages that a browser saves as a file.
func Downloaded(pages string) Way { return Way{action: download, detail: pages} }

// Printed is the way of pages that a browser sends to a print dialog.
func Printed(pages string) Way { return Way{action: browserPrint, detail: pages} }

// Recording is the way of the packet capture of a call.
func Recording(callID string) Way { return Way{action: recording, detail: callID} }

// Delivered is the way of a delivery to a target. The attempts with the same deliveryID are one entry.
func Delivered(kind, place, deliveryID string) Way {
	return Way{action: handOut, detail: kind + " " + place, target: place, period: deliveryPeriod, instance: deliveryID}
}

// SignaturePreviewed is the way of the user's signature on the pages with the given hash.
func SignaturePreviewed(hash string) Way {
	return Way{action: "preview-signature", period: viewPeriod, instance: hash}
}

// Searched is the way of the people whom a search in a records system has found for a fax. The text of the search is
// not recorded, because entries cannot be deleted with the fax.
func Searched(destination string, people int) Way {
	return Way{action: "search-records", detail: fmt.Sprintf("%s: %d", destination, people)}
}

// Matched is like Searched, for the people whom the pages name.
func Matched(destination string, people int) Way {
	return Way{action: "match-records", detail: fmt.Sprintf("%s: %d", destination, people), period: viewPeriod}
}

// WithoutPages starts the result of a mail that has announced a received fax without attaching it.
const WithoutPages = "sent without the pages"

// NotSent starts the result of a mail that was dropped because its recipient had lost the fax.
const NotSent = "not sent"

package t30

import (
	"time"

	"github.com/faxmesh/faxmesh/modem/line"
)

// Timers of T.30 clause 5.4.3. Where the Recommendation gives a tolerance, the value is the
// one known to interoperate best.
const (
	// T1 (35 s +- 5 s) bounds the search for a fax machine at the other end.
	T1 = 35 * time.Second
	// T2 (6 s +- 1 s) bounds the wait for a command. The action on expiry must begin within
	// the tolerance, including the driver's latency.
	T2 = 6800 * time.Millisecond
	// T4 (3 s +- 15 %) bounds the wait for the response to a command; it runs
	// from the last bit of the command.
	T4 = 3450 * time.Millisecond
	// T5 (60 s +- 5 s) bounds how long an ECM receiver may be busy (RNR).
	T5 = 65 * time.Second

	// frameTimeout bounds the wait for a frame after the previous frame or the flags: 3 s
	// +- 15 % (T.30 5.3.3).
	frameTimeout = 3450 * time.Millisecond
	// nextSignal covers the gap between signals (75 ms +- 20 ms) and the time to detect the
	// second.
	nextSignal = 300 * time.Millisecond
	// tcfTimeout bounds the wait for TCF, which follows DCS after 75 ms. It allows for slow
	// modems and long training.
	tcfTimeout = 4500 * time.Millisecond
	// eomWait is the nominal T2 after which a receiver that has confirmed EOM sends DIS
	// again (T.30 figure 5-2b). The sender restarts T1.
	eomWait = 6 * time.Second
	// repeatWindow is the latest time after our response at which an MPS without a page
	// counts as a repetition: the sender's T4, preamble and frame.
	repeatWindow = 4500 * time.Millisecond
	// Some modems give no sign of an image whose training they missed. MPS therefore counts
	// as a repetition only if it ends within repeatAtOnce of our response (too soon for an
	// image), or at least repeatFrom after the previous command (the sender may have waited
	// T4).
	repeatAtOnce = 1600 * time.Millisecond
	repeatFrom   = 2550*time.Millisecond + 850*time.Millisecond
	// commandDue is the time after an image by which its command has ended. Silence,
	// preamble and frame take at most 1.6 s; the rest allows for slow modems.
	commandDue = 2500 * time.Millisecond
)

// Limits on repetition.
const (
	maxTries       = 3  // attempts per command, after silence or CRP (T.30 5.4.2)
	maxUnknown     = 2  // unknown frames while waiting for DIS
	maxHeard       = 16 // frames and noise events while waiting for one response
	maxWaits       = 40 // restarts of T2 while a carrier is present: a block at 2400 bit/s takes 230 s
	maxDIS         = 16 // identifications within T1, in case the clock stops
	maxRNR         = 64 // RRs within T5, in case the clock stops
	maxRepeats     = 2  // retransmissions of a rejected page
	doubleFrom     = 2  // PPR count from which the first frame of a burst may be doubled
	maxDoubled     = 32 // frames of a retransmission that is sent twice on a lossy path
	maxPPR         = 4  // PPRs before CTC or EOR (T.30 Annex A.4.3)
	maxCTC         = 8  // CTCs for one partial page
	maxNoProgress  = 64 // commands received without progress
	maxMissedPages = 2  // consecutive missing pages answered with RTN
	// longestImage is the assumed length in bits of an undecodable image: a full partial
	// page with framing.
	longestImage = line.MaxBlock * 270 * 8
	// maxPages limits the pages received in one call.
	maxPages = 5000
	// maxTranscript limits the transcript of one call, in bytes.
	maxTranscript = 1 << 20
)

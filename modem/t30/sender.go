package t30

import (
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/modem/dis"
	"github.com/faxmesh/faxmesh/modem/hdlc"
	"github.com/faxmesh/faxmesh/modem/line"
	"github.com/faxmesh/faxmesh/modem/status"
)

// SenderConfig configures a sender.
type SenderConfig struct {
	Station     string           // TSI, at most 20 characters; empty: not sent
	Subaddress  string           // SUB; empty: not sent
	SenderID    string           // SID; empty: not sent
	NonStandard []byte           // FIF of NSC, sent with DTC; empty: not sent
	Own         dis.Capabilities // local capabilities; Rate limits the modulations
	MaxRate     line.Rate        // highest rate; V21: no limit
	ShortBlocks bool             // use 64-byte ECM frames below 7200 bit/s, where a block would exceed 90 s
	First       int              // index of the first page
	Pages       int              // pages of the document; 0 with Poll
	Grows       bool             // pages may be appended during the call
	Poll        *Poll            // document to poll after sending; nil: none
	GiveUp      bool             // do not resend a rejected page in this call
	Linger      time.Duration    // time off hook after sending DCN; 0: derived from the line delay
	// Accept is called with the remote station ID ("" if there is none) before anything is
	// sent. An error ends the call. nil accepts every station.
	Accept func(station string) error
	// Rejected is called each time the remote station rejects a page, and decides whether
	// the page is skipped or sent again. It overrides GiveUp. An error ends the call.
	// nil: a page is repeated twice at most, then the call ends.
	Rejected func(page int) (skip bool, err error)
}

// sender is the transmitting station of T.30 figures 5-2: the calling station, or one that
// is polled.
type sender struct {
	*Engine
	cfg         SenderConfig
	remote      dis.Capabilities
	trying      line.Rate  // rate of the next DCS
	jbig        bool       // the next DCS may select JBIG
	format      dis.Format // of the current page
	nextFormat  dis.Format // of the next page
	data        []byte     // the current page, encoded
	then        FCF        // its post-message command: MPS, EOM or EOP
	newDocument bool       // another document follows
	repeats     int        // rejections of the current page
	retries     int        // rejections of it handled by cfg.Rejected
	retrained   int        // training checks repeated because of packet loss
	skipped     bool       // a rejected page was skipped
	done        bool       // the last page has been confirmed
	part        partialPage
	check       stationCheck

	polledBy bool // the remote station is polling the document
}

// NewSender returns an engine that sends pages cfg.First to cfg.Pages-1 of a document.
func NewSender(cfg SenderConfig) *Engine {
	s := &sender{Engine: &Engine{page: cfg.First, linger: cfg.Linger}, cfg: cfg}
	s.role, s.next = s, s.start
	return s.Engine
}

func (s *sender) releaseStatus() status.Code {
	if s.done {
		return s.outcome()
	}
	return status.LineDropped
}

// outcome returns the status of a completed call: OK, or PageRejected if a rejected page was
// skipped.
func (s *sender) outcome() status.Code {
	if s.skipped {
		return status.PageRejected
	}
	return status.OK
}

func (s *sender) failureStatus(k OrderKind) status.Code {
	if k == Ask || k == Confirm {
		return status.NotRecorded
	}
	return status.BadDocument
}

func (s *sender) optional(f FCF, fif []byte) bool {
	switch f {
	case CSI, CIG:
		s.report.Remote = parseStation(fif)
	case NSF, NSC, CSA, PWD, SEP, PSA: // ignored; shown only in the transcript
	default:
		return false
	}
	return true
}

func (s *sender) start(in Event) Order {
	none := s.cfg.Pages == 0 && s.cfg.Poll != nil
	if !none && (s.cfg.First < 0 || s.cfg.First >= s.cfg.Pages) {
		return s.end(status.BadDocument, nil)
	}
	if none {
		s.then = EOM // poll only; there are no pages to send
	}
	w := &disWait{until: in.Now + T1, silent: func() Order { return s.end(status.NoIdentification, nil) }}
	return s.awaitDIS(w)
}

// disWait is the state of a wait for the remote station's DIS.
type disWait struct {
	until   time.Duration
	heard   int // messages other than DIS
	unknown int // unknown frames among them
	silent  func() Order
}

// awaitDIS waits for the remote station's identification (phase B). It tolerates one unknown
// frame, which some stations send first, but ends the call at a second unknown frame.
func (s *sender) awaitDIS(w *disWait) Order {
	if w.until = s.endOfT1(w.until); s.now >= w.until || w.heard >= maxHeard {
		return w.silent()
	}
	return s.receive(line.Listen{Timeout: w.until - s.now}, func(m message) Order {
		switch {
		case m.kind != command && !m.disturbed:
			return w.silent()
		case m.kind != command: // clicks on the line are no reason to give up
			w.heard++
			return s.awaitDIS(w)
		case m.fcf == DIS:
			s.x = xBit
			return s.handleDIS(hdlc.FIF(m.frame))
		case m.fcf == DTC && s.polledBy:
			return s.handleDIS(hdlc.FIF(m.frame))
		case m.fcf == DCN:
			return s.end(status.Disconnected, nil)
		}
		w.heard++
		s.unexpected(m.fcf)
		if !m.fcf.known() {
			if w.unknown++; w.unknown >= maxUnknown {
				return s.fail(status.NoIdentification, nil)
			}
		}
		return s.awaitDIS(w)
	})
}

func (s *sender) awaitDISAgain() Order {
	return s.awaitDIS(&disWait{until: s.now + T1, silent: func() Order { return s.fail(status.NoResponse, nil) }})
}

func (s *sender) handleDIS(fif []byte) Order {
	if err := s.checkStation(); err != nil {
		return s.declineStation(err)
	}
	s.remote = dis.Parse(fif)
	s.report.Seen.Can, s.report.Seen.Parted = s.remote, false
	if s.page >= s.cfg.Pages {
		if s.skipped {
			return s.fail(status.PageRejected, nil)
		}
		return s.poll()
	}
	if s.remote[dis.Receive] == 0 && !s.polledBy {
		return s.fail(status.CannotReceive, nil)
	}
	if s.trying = s.supported(s.trying); s.trying == line.V21 {
		return s.fail(status.NotSupported, nil)
	}
	if s.report.Seen.Lossy && s.trying > LossyRate && s.supported(LossyRate) == LossyRate {
		s.trans.decide(s.now, "the network loses packets, so start at %v", LossyRate)
		s.trying = LossyRate
	}
	return s.look(s.page, func(f dis.Format, _ bool) Order {
		s.format = dis.Fit(s.remote, f)
		return s.chooseCoding()
	})
}

// chooseCoding decides between JBIG and the other codings, then trains. The choice holds until
// the next DIS: a change between pages would cost an EOM and over ten seconds, far more than
// JBIG loses on a page, and receivers may take EOM for the end of the document.
func (s *sender) chooseCoding() Order {
	session, err := dis.Choose(s.remote, s.cfg.Own, s.format, s.trying)
	if s.jbig = false; err != nil || !session.JBIG() {
		return s.train()
	}
	s.next = func(in Event) Order {
		if s.jbig = in.Smaller; !s.jbig {
			s.trans.decide(s.now, "JBIG would not be smaller")
		}
		return s.train()
	}
	return Order{Kind: Compare, Remote: s.remote, Format: s.format}
}

// commonRates returns the rates that both stations and the transport support, the best first.
func (s *sender) commonRates() []line.Rate {
	return slices.DeleteFunc(dis.CommonRates(s.remote, s.cfg.Own), func(r line.Rate) bool {
		// A gateway with a limit of 9600 or less may lack V.17 altogether.
		return s.maxBitRate != 0 && (r.BitsPerSecond() > s.maxBitRate || r.V17() && s.maxBitRate <= 9600)
	})
}

// supported returns the best rate that both stations support, capped by MaxRate and by
// ceiling (V21 means no cap). It returns V21 if there is no such rate.
func (s *sender) supported(ceiling line.Rate) line.Rate {
	for _, r := range s.commonRates() {
		if (ceiling == line.V21 || r <= ceiling) && (s.cfg.MaxRate == line.V21 || r <= s.cfg.MaxRate) {
			return r
		}
	}
	return line.V21
}

// slower returns the next common rate to try, or false if there is none.
func (s *sender) slower(r line.Rate) (line.Rate, bool) {
	common := s.commonRates()
	for {
		var ok bool
		if r, ok = lower[r]; !ok || slices.Contains(common, r) {
			return r, ok
		}
	}
}

func (s *sender) look(page int, then func(f dis.Format, separate bool) Order) Order {
	s.next = func(in Event) Order {
		if in.None {
			return s.lastPage()
		}
		return then(in.Format, in.Separate)
	}
	return Order{Kind: Look, Page: page}
}

func (s *sender) train() Order {
	own := s.cfg.Own
	if !s.jbig {
		own[dis.JBIG] = 0
	}
	session, err := dis.Choose(s.remote, own, s.format, s.trying)
	if err != nil {
		return s.fail(status.NotSupported, err)
	}
	if s.cfg.ShortBlocks && session[dis.ECM] != 0 && s.trying.BitsPerSecond() < 7200 {
		session[dis.Frame64] = 1
	}
	s.setSession(session)
	s.report.Seen.recordDCS(session, s.trying)
	optional := []optionalFrame{{fcf: TSI, text: s.cfg.Station}}
	if s.remote[dis.SUB] != 0 {
		optional = append(optional, optionalFrame{fcf: SUB, text: s.cfg.Subaddress})
	}
	if s.remote[dis.PWD] != 0 {
		optional = append(optional, optionalFrame{fcf: SID, text: s.cfg.SenderID})
	}
	dcs := s.identification(s.frame(true, DCS, session.Append(nil)...), optional...)
	x := &exchange{signals: []line.Signal{dcs, {Kind: line.Training, Rate: s.trying}}, silent: status.NoTrainResponse}
	lost := func([]byte) Order { return s.request(x) }
	x.answers = map[FCF]func([]byte) Order{
		CFR: func([]byte) Order {
			s.report.Seen.recordTraining(true)
			return s.prepare()
		},
		FTT: func([]byte) Order {
			s.report.Seen.recordTraining(false)
			return s.fallBack()
		},
		// The DCS was lost. The content of a repeated DIS is ignored.
		DIS: lost, DTC: lost,
	}
	return s.request(x)
}

// fallBack retrains at the next lower rate after a failed training check (FTT). One lost packet
// fails the check at any rate, so a lossy path gets further tries at LossyRate.
func (s *sender) fallBack() Order {
	if s.report.Seen.Lossy && s.trying == LossyRate && s.retrained < maxTries {
		s.retrained++
		return s.train()
	}
	r, ok := s.slower(s.trying)
	if !ok {
		return s.fail(status.TrainingFailed, nil)
	}
	s.trans.decide(s.now, "fall back from %v to %v", s.trying, r)
	s.trying = r
	return s.train()
}

// prepare requests encoding of the current page and chooses the command to send after it, so
// that nothing blocks during transmission.
func (s *sender) prepare() Order {
	s.part = partialPage{}
	if s.page+1 >= s.cfg.Pages && !s.cfg.Grows {
		return s.lastPage()
	}
	return s.look(s.page+1, func(f dis.Format, separate bool) Order {
		s.cfg.Pages = max(s.cfg.Pages, s.page+2)
		s.nextFormat, s.then, s.newDocument = dis.Fit(s.remote, f), MPS, separate
		if separate || s.nextFormat != s.format {
			s.then = EOM
		}
		return s.encode()
	})
}

func (s *sender) lastPage() Order {
	s.then = EOP
	if s.cfg.Poll != nil {
		s.then = EOM
	}
	return s.encode()
}

func (s *sender) encode() Order {
	s.next = func(in Event) Order {
		if len(in.Data) == 0 || len(in.Data) > line.MaxPage {
			return s.fail(status.BadDocument, nil)
		}
		s.data = in.Data
		if s.ecm() {
			return s.sendBlock(s.firstBurst())
		}
		return s.sendPage()
	}
	return Order{Kind: Code, Remote: s.remote}
}

// stationCheck is the state of the sender's check of the remote station ID.
type stationCheck struct {
	accepted bool // cfg.Accept has accepted the station
	retried  bool // the station had a second chance to identify itself
}

// checkStation returns an error if the cfg.Accept callback rejects the remote station's ID. An
// accepted ID is not checked again.
func (s *sender) checkStation() error {
	if s.check.accepted || s.cfg.Accept == nil {
		return nil
	}
	err := s.cfg.Accept(s.report.Remote)
	s.check.accepted = err == nil
	return err
}

// declineStation ends the call because the remote station's ID was not accepted. If no ID
// arrived, it first waits for the station to repeat its identification, because the ID frame
// (CSI) may have been corrupted.
func (s *sender) declineStation(err error) Order {
	leave := func() Order { return s.fail(status.OtherStation, err) }
	if s.report.Remote != "" || s.check.retried {
		return leave()
	}
	s.check.retried = true
	return s.awaitDIS(&disWait{until: s.now + 2*T4, silent: leave})
}

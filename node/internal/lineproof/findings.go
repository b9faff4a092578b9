package lineproof

import "github.com/faxmesh/faxmesh/clientlib/fax"

// The texts of a calls.ProofRow. Each states an observation, and then what to do.
var (
	notMade     = fax.DeclareMessage("proof-not-made", "No test call was completed.")
	interrupted = fax.DeclareMessage("proof-interrupted", "The test was interrupted. Start it again.")
	lineDown    = fax.DeclareMessage("proof-line-down", "The line is out of service.")
	lineBusy    = fax.DeclareMessage("proof-line-busy", "The line was in use. Try again later.")
	oneChannel  = fax.DeclareMessage("proof-one-channel", "A line with one channel cannot call itself. Give an outside number.")
	noNumber    = fax.DeclareMessage("proof-no-number", "The trunk has no number of its own. Set it, or give an outside number.")
	notAnswered = fax.DeclareMessage("proof-not-answered", "The call came in at server %s, which did not answer it.")
	onStandby   = fax.DeclareMessage("proof-standby",
		"The carrier refused the call of this server, which is on standby and not registered. To test it, drain the server that holds the trunk.")

	sentOutside = fax.DeclareMessage("proof-sent-outside",
		"The fax machine %q confirmed the page. Check it there, and send another page back to test incoming calls.")
	loopedBack = fax.DeclareMessage("proof-looped-back",
		"The carrier looped the call back, so it did not pass the telephone network. Test with an outside number too.")
	otherCalled = fax.DeclareMessage("proof-other-called", "The page arrived, but for the number %s, so faxes may be routed wrongly.")
	otherCaller = fax.DeclareMessage("proof-other-caller", "The page arrived, but without the caller ID %s.")
	otherLine   = fax.DeclareMessage("proof-other-line", "The page came in on %s instead, so it does not show that this line receives.")
	passedLater = fax.DeclareMessage("proof-passed-later", "The first call failed, and a later one with the same settings succeeded.")

	otherForm    = fax.DeclareMessage("proof-other-form", "The call failed with the present settings, and succeeded with %s.")
	pageDamaged  = fax.DeclareMessage("proof-damaged", "The page arrived, but not with the pixels that were sent.")
	otherMachine = fax.DeclareMessage("proof-other-machine",
		"The call was answered, but by none of your servers. Check the number, and where the carrier routes it.")
	unknownAddress = fax.DeclareMessage("proof-unknown-address",
		"The call did not come in. Calls to this number from %s were refused. If that is your carrier, allow the address.")
	noMedia = fax.DeclareMessage("proof-no-media",
		"The call was answered, but no media arrived. Open the media ports in the firewall and, behind NAT, advertise the public address.")
	portsChange = fax.DeclareMessage("proof-ports-change",
		"The call was answered, but no fax signal passed, and the router changes ports. Advertise the private address %s at this server.")
	faxFailed  = fax.DeclareMessage("proof-fax-failed", "The call was answered, but the transmission failed.")
	noResponse = fax.DeclareMessage("proof-no-response", "The SIP server did not respond to the call.")
	refused    = fax.DeclareMessage("proof-refused", "The call was not connected.")
	ownRefused = fax.DeclareMessage("proof-own-refused",
		"The carrier refused the call to the trunk's own number. It may have lost the number, or bar such calls. Test with an outside number.")
	loopRefused = fax.DeclareMessage("proof-loop-refused",
		"The carrier refuses a call to the trunk's own number as a loop. Test with an outside number.")
	neverCame = fax.DeclareMessage("proof-never-came",
		"The call went out, but reached none of your servers. Check the firewall, and where the carrier routes the number.")
	serverRefused = fax.DeclareMessage("proof-server-refused",
		"The carrier refuses this server, but accepts server %s. Have the carrier allow the address of this server.")
)

var dailyFailed = fax.DeclareMessage("proof-daily-failed", "the daily test call on SIP trunk %s has failed")

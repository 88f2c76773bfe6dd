package decider

import (
	"testing"

	"github.com/motcua/motcua/engine/domain/casefile"
	"github.com/motcua/motcua/engine/domain/journal"
)

func TestDueDateLedgerTreatsApplicantEntrySentWithReceiptCodeAsAttestedByOffice(t *testing.T) {
	for channel, want := range map[journal.Channel]journal.Attester{journal.ChannelService: journal.AttestedByApplicant, journal.ChannelReceipt: journal.AttestedByOffice} {
		var ledger casefile.OriginalDueLedger
		sent := journal.Entry{Kind: journal.Stayed, Actor: journal.Applicant, Channel: channel, At: at("2026-03-02 10:00")}
		complete := journal.Entry{Kind: journal.Supplied, Actor: journal.Engine, At: sent.At}
		for _, e := range []*journal.Entry{&sent, &complete} {
			if got := ledger.Step(&casefile.Case{}, e); got != want {
				t.Errorf("%s through %s is vouched for by %s, want %s", e.Kind, channel, got, want)
			}
		}
	}
}

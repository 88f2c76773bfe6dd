package upgrade

import (
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/motcua/motcua/adapters/folder"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/domain/journal"
	"github.com/motcua/motcua/engine/domain/source"
	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/storage/kv"
	"github.com/motcua/motcua/engine/notification"
	"github.com/motcua/motcua/engine/notification/webhook"
	"github.com/motcua/motcua/engine/report"
	"github.com/motcua/motcua/engine/signin"
	"github.com/motcua/motcua/engine/view"
	"github.com/motcua/motcua/engine/view/adminview"
)

const webhookURL = "https://portal.example/motcua"

// scheduledDay is the start of 12 November 2026 in Viet Nam, when the scheduled file takes effect.
var scheduledDay = time.Date(2026, 11, 11, 17, 0, 0, 0, time.UTC)

// TestReleasedFixturesUpgradeReplayAndKeepWorking migrates each fixture, replays it against its checkpoints, reads all
// that it holds, and then carries on its work. The steps share one database and run in order. The standard run carries
// on only the work of the oldest and the latest release.
func TestReleasedFixturesUpgradeReplayAndKeepWorking(t *testing.T) {
	all := releases(t)
	oldest, latest := all[0], all[len(all)-1]

	forEachFixture(t, func(t *testing.T, f fixture) {
		s := f.migrate(t, f.address)
		must(t, f.replayUnchanged(t, s))
		in := start(t, f, s)

		t.Run("backup", f.checkBackup)
		t.Run("audit copy", f.checkAuditCopy)
		t.Run("proof", f.checkProof)

		t.Run("states", in.checkStates)
		t.Run("attachments", in.checkAttachments)
		t.Run("confidential case", in.checkConfidentialCase)
		t.Run("search index", in.checkConfidentialIndex)
		t.Run("totals of the release", in.checkTotals)
		t.Run("corrections", in.checkCorrections)
		t.Run("versions", in.checkVersions)
		t.Run("credentials", in.checkCredentials)
		t.Run("key, draft and settings", in.checkKeyDraftAndSettings)
		t.Run("applicant", in.checkApplicant)
		t.Run("standard", in.checkStandard)
		t.Run("stored procedure", in.checkStoredProcedure)
		t.Run("transfers", in.checkTransfers)
		t.Run("reason for advice", in.checkReasonForAdvice)
		if !f.predates(harbourRelease) {
			t.Run("limits from dates", in.checkLimitsFromDates)
			t.Run("reminders", in.checkReminders)
			t.Run("computed and removed values", in.checkComputedAndRemovedValues)
			t.Run("book of fees", in.checkBookOfFees)
			t.Run("desk", in.checkDesk)
			t.Run("exclusions", in.checkExclusions)
			t.Run("tasks", in.checkTasks)
			t.Run("leave and webhooks", in.checkLeaveAndWebhooks)
		}
		if !f.predates(cashBookRelease) {
			t.Run("lists", in.checkLists)
		}

		if !testenv.Full() && f.release != oldest && f.release != latest {
			return
		}
		t.Run("moves", in.moveOpenCases)
		t.Run("login hashes", in.checkLoginHashes)
		t.Run("digests", in.checkDigests)
		t.Run("scheduled file", in.checkScheduledFile)
		t.Run("refiling", in.checkRefiling)
		t.Run("file of the release", in.checkWardFile)
		t.Run("deliveries", in.checkDeliveries)
		t.Run("rebuilt totals", in.checkTotals)
		t.Run("endings", in.endOpenCases)

		after, err := f.replay(t, s)
		must(t, err)
		if after.Fingerprint == f.want.Fingerprint {
			t.Error("the second audit saw none of the new entries")
		}
	})
}

func (in *installation) checkStates(t *testing.T) {
	for name := range in.want.Cases {
		equal(t, name, in.state(t, name), in.want.States[name])
	}
}

func (in *installation) checkReasonForAdvice(t *testing.T) {
	advice := in.read(t, "town/advice")
	equal(t, "readable", advice.IsReadable, true)
	equal(t, "question", advice.Question+advice.QuestionNote, "Is the wall sound?")
}

func (in *installation) checkAttachments(t *testing.T) {
	for _, a := range []struct{ name, officer, document, uploadedFor string }{
		{"corrected", "an", "declaration", "corrected"},
		{"reopened", "an", "birth_notice", "reopened"},
		{"confidential", "oanh", "denunciation", "confidential"},
		{"bundle-filed", "an", "declaration", "bundle-filed"},
		{"birth-part", "chi", "birth_notice", "bundle-in-birth"},
	} {
		file, err := in.as(a.officer).Attachment(t.Context(), in.want.Cases[a.name], a.document)
		must(t, err)
		content, err := io.ReadAll(file)
		must(t, errors.Join(err, file.Close()))
		equal(t, a.name, string(content), "%PDF-1.4 "+a.document+" of "+a.uploadedFor+"\n")
	}

	// The database still remembers which folder holds its attachments.
	other, err := engine.Open(t.Context(), engine.Config{
		Store: in.store, Attachments: folder.NewAttachments(t.TempDir()), Builtins: engine.AllBuiltins(), Language: i18n.VI,
	})
	must(t, err)
	if err := admin.CheckAttachments(t.Context(), other); !errors.Is(err, errs.ErrInvalid) {
		t.Errorf("an engine with another folder: got %v, want ErrInvalid", err)
	}
}

func (in *installation) checkConfidentialCase(t *testing.T) {
	number := in.want.Cases["confidential"]
	c, err := in.as("oanh").Case(t.Context(), number)
	must(t, err)
	equal(t, "the denouncer", c.Values.Text("denouncer"), "Đỗ Văn Kín")
	equal(t, "its opener is a reader", slices.ContainsFunc(c.Readers, func(p view.Person) bool { return p.ID == "oanh" }), true)

	if _, err := in.as("binh").Case(t.Context(), number); !errors.Is(err, errs.ErrNotFound) {
		t.Errorf("an officer of another unit reads the case: got %v, want ErrNotFound", err)
	}
	for officer, want := range map[string]bool{"oanh": true, "binh": false} {
		list, err := in.as(officer).Cases(t.Context(), view.Query{})
		must(t, err)
		isListed := slices.ContainsFunc(list.Cases, func(c view.ListedCase) bool { return c.Number == number })
		equal(t, "listed for "+officer, isListed, want)
	}
}

// checkTotals checks that the overview leaves out the confidential case and the voided one.
func (in *installation) checkTotals(t *testing.T) {
	all, err := in.operator().Cases(t.Context(), view.Query{})
	must(t, err)
	overview, err := report.For(in.operator()).Overview(t.Context(), report.OverviewQuery{})
	must(t, err)
	const leftOut = 2
	equal(t, "the cases in the overview", overview.Cases+overview.Total().Children, len(all.Cases)-leftOut)

	// The overview of one district is counted from its journals, and that of several districts from the stored totals.
	city, err := report.For(in.eng.Operator()).Overview(t.Context(), report.OverviewQuery{})
	must(t, err)
	for _, row := range city.Districts {
		own, err := report.For(in.operator().InDistrict(row.District)).Overview(t.Context(), report.OverviewQuery{})
		must(t, err)
		equal(t, "the counts of "+row.District, row.Counts, own.Total().Counts)
	}
}

func (in *installation) checkCorrections(t *testing.T) {
	for name, kind := range map[string]journal.Kind{"corrected": journal.Corrected, "reopened": journal.Reopened, "ended": journal.Erased} {
		if !slices.ContainsFunc(in.read(t, name).History, func(e view.Entry) bool { return e.Kind == kind }) {
			t.Errorf("case %s has no entry of kind %s", name, kind)
		}
	}
	equal(t, "the corrected value", in.read(t, "corrected").Values.Text("child_name"), "Lê Minh Anh")
}

func (in *installation) checkVersions(t *testing.T) {
	p, err := in.operator().Procedure(t.Context(), "licence", 1)
	must(t, err)
	// Releases up to 0.8.0 published this title over an earlier one.
	equal(t, "the title", p.Title.VI, "Cấp lại giấy phép bị mất")
	for _, line := range []string{"\nfollows: one-stop-3\n", "\nannex:"} {
		if !strings.Contains(string(p.File), line) {
			t.Errorf("the imported file lacks %q:\n%s", line, p.File)
		}
	}

	// Without a version, Adopt takes the highest one that is not withdrawn. It is confined to the ward, because a
	// province whose standard binds none of these roles would refuse it.
	rollout, err := admin.For(in.operator()).Adopt(t.Context(), admin.Adoption{Procedure: "licence", DryRun: true})
	must(t, err)
	equal(t, "the version on offer", rollout.Districts[0].Versions[0].To, 1)
	opened, err := in.as("an").OpenCase(t.Context(), engine.Opening{Procedure: "licence"})
	must(t, err)
	c, err := in.operator().Case(t.Context(), opened.Number)
	must(t, err)
	equal(t, "the version of a new case", c.RulesHash, p.RulesHash)
}

// checkWardFile loads the ward's file as the release's guide wrote it, without versions. It may name procedures that no
// longer ship, and others that ship in a later version, which loading must not adopt.
func (in *installation) checkWardFile(t *testing.T) {
	file, err := admin.For(in.operator()).DistrictFile(t.Context())
	must(t, err)
	before, err := in.operator().District(t.Context())
	must(t, err)

	text := regexp.MustCompile(`version: \d+(, )?`).ReplaceAllString(file.File, "")
	equal(t, "the file names a procedure without a version", strings.Contains(text, "record-answer: {}"), true)
	files := []source.File{{Name: "ward.yaml", Text: []byte(text)}}
	_, err = admin.For(in.operator()).LoadDistricts(t.Context(), files, admin.LoadOptions{})
	must(t, err)

	after, err := in.operator().District(t.Context())
	must(t, err)
	for _, name := range []string{"birth-bundle", "birth-registration", "record-answer"} {
		equal(t, "the version of "+name, after.Runs(name).Version, before.Runs(name).Version)
	}
	again := admin.Adoption{Procedure: "birth-bundle", Version: before.Runs("birth-bundle").Version, DryRun: true}
	_, err = admin.For(in.operator()).Adopt(t.Context(), again)
	must(t, err)
}

func (in *installation) checkCredentials(t *testing.T) {
	access, err := signin.New(in.eng, signin.Config{})
	must(t, err)
	check := func(credential string, who view.Identity, err error) {
		t.Helper()
		if err != nil || who.District != "ward" || who.Officer != "binh" {
			t.Errorf("the %s authenticates %+v, want binh of ward: %v", credential, who, err)
		}
	}
	who, err := access.AuthenticateToken(t.Context(), in.want.Token)
	check("token", who, err)
	who, err = access.AuthenticateSession(t.Context(), in.want.Session)
	check("session", who, err)
	_, who, err = access.SignIn(t.Context(), signin.Credentials{Login: "binh", Password: "seven herons cross the river"})
	check("password", who, err)
}

func (in *installation) checkKeyDraftAndSettings(t *testing.T) {
	c, err := in.as("an").Case(t.Context(), "26/00123")
	must(t, err)
	equal(t, "the case with the key", c.Number, in.want.Cases["imported"])

	form, err := in.as("an").Draft(t.Context(), in.want.Cases["parked"], "decline")
	must(t, err)
	equal(t, "the draft", form, map[string][]string{"reason": {"Half a sentence"}})

	settings, err := notification.For(in.as("chi")).Settings(t.Context(), "")
	must(t, err)
	equal(t, "the topics", settings.Topics, []view.Topic{view.TopicDigest})
	equal(t, "the language", settings.Language, i18n.EN)
}

// checkApplicant checks that the applicant's credentials still work, and that the withdrawn certificate is no longer
// offered.
func (in *installation) checkApplicant(t *testing.T) {
	access, err := signin.New(in.eng, signin.Config{})
	must(t, err)
	id, err := access.AuthenticateApplicant(t.Context(), in.want.ApplicantSession)
	must(t, err)
	who, err := access.AuthenticateToken(t.Context(), in.want.PortalToken)
	must(t, err)
	login := applicant.WithLogin(in.eng, who.Service, id)
	own, err := login.Cases(t.Context())
	must(t, err)
	equal(t, "the cases of the login", len(own.Cases), 2)

	birth, err := login.Case(t.Context(), in.want.Cases["town/reissued"])
	must(t, err)
	var files []string
	for _, paper := range birth.Papers {
		if paper.Kind != applicant.FileKind {
			continue
		}
		file, err := login.File(t.Context(), birth.Number, paper.ID)
		must(t, err)
		content, err := io.ReadAll(file)
		must(t, errors.Join(err, file.Close()))
		files = append(files, string(content))
	}
	want := []string{"%PDF-1.4 draft\n", "%PDF-1.4 certificate 2/2026\n"}
	equal(t, "the issued files", files, want, cmpopts.SortSlices(strings.Compare))

	_, err = applicant.WithReceipt(t.Context(), in.eng, in.want.Cases["town/paid"], in.want.ReceiptCode)
	must(t, err)
	equal(t, "the payment", in.read(t, "town/paid").Values.Text("fee_paid"), "15000")
}

// moveOpenCases repeats the commands that the release ran on the same data, and expects the same states, assignees and
// due dates. These commands also open the parts of the bundles.
func (in *installation) moveOpenCases(t *testing.T) {
	unmoved := map[string]bool{}
	for name := range in.want.Cases {
		if in.read(t, name).Outcome == "" {
			unmoved[name] = true
		}
	}
	must(t, in.eng.RunOnce(t.Context()))
	for _, m := range in.want.Transitions {
		_, err := in.in(m.Case, m.Officer).Do(t.Context(), in.want.Cases[m.Case], engine.Command{Event: m.Event, Input: m.Values})
		must(t, err)
		must(t, in.eng.RunOnce(t.Context()))
		equal(t, m.Case+" after "+m.Event, in.state(t, m.Case), m.State)
		delete(unmoved, m.Case)
	}
	equal(t, "the open cases that were not moved", unmoved, map[string]bool{})
}

// checkLoginHashes checks that the background work has stored the hashes of the ward's logins in today's form. Without
// them, every sign-in in the store reads the ward's staff.
func (in *installation) checkLoginHashes(t *testing.T) {
	meta, _, err := kv.Get[configlog.Metadata](t.Context(), in.store, kv.Metadata, "ward", "")
	must(t, err)
	if len(meta.Logins) == 0 {
		t.Errorf("the ward's metadata has no logins: %+v", meta)
	}
}

// checkDigests checks that the morning digest, which the release had sent, is not sent again until the next day.
func (in *installation) checkDigests(t *testing.T) {
	must(t, in.eng.RunOnce(t.Context()))
	equal(t, "the digests of the same day", in.receiver.digests, nil)

	now, err := in.eng.Now(t.Context())
	must(t, err)
	must(t, in.eng.Advance(t.Context(), now.Add(24*time.Hour)))
	if !slices.Contains(in.receiver.digests, "an") {
		t.Errorf("the next day's digests went to %v, want an among them", in.receiver.digests)
	}
}

func (in *installation) checkScheduledFile(t *testing.T) {
	for _, step := range []struct {
		at   time.Time
		want string
	}{{scheduledDay.Add(-time.Minute), ""}, {scheduledDay.Add(time.Minute), "Mai Thị Cúc"}} {
		must(t, in.eng.Advance(t.Context(), step.at))
		d, err := in.operator().District(t.Context())
		must(t, err)
		equal(t, "the new officer at "+step.at.String(), d.Names["cuc"], step.want)
	}
	history, err := admin.For(in.operator()).DistrictHistory(t.Context())
	must(t, err)
	first := slices.IndexFunc(history.Changes, func(ch adminview.ConfigLogChange) bool { return !ch.At.Before(scheduledDay) })
	equal(t, "the author of the scheduled file", history.Changes[first].By, "yen")
}

// checkDeliveries checks that the release and this version together delivered each entry exactly
// once. That includes the entry that the release had not reached, and the post that it had parked.
func (in *installation) checkDeliveries(t *testing.T) {
	must(t, in.eng.RunOnce(t.Context()))
	hooks, err := webhook.For(in.as("yen")).List(t.Context())
	must(t, err)
	if h := hooks.Webhooks; len(h) != 1 || h[0].URL != webhookURL || h[0].Parked != 0 || h[0].Behind != 0 {
		t.Errorf("got the webhooks %+v, want one for %s without a backlog", h, webhookURL)
	}

	var events, posts []string
	for _, district := range in.districtsWithCases() {
		all, err := in.eng.Operator().InDistrict(district).Cases(t.Context(), view.Query{})
		must(t, err)
		for _, c := range all.Cases {
			for seq := int64(1); seq <= c.Seq; seq++ {
				events = append(events, entryName(c.Number, seq))
				if district == "ward" && c.Number != in.want.Cases["confidential"] {
					posts = append(posts, entryName(c.Number, seq))
				}
			}
		}
	}
	before, after := in.want.Delivered, in.receiver.got
	anyOrder := cmpopts.SortSlices(strings.Compare)
	equal(t, "the subscription's events", slices.Concat(before.Events, after.Events), events, anyOrder)
	equal(t, "the webhook's posts", slices.Concat(before.Posts, after.Posts), posts, anyOrder)
}

func equal[T any](t *testing.T, what string, got, want T, options ...cmp.Option) {
	t.Helper()
	if diff := cmp.Diff(want, got, options...); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

package behaviour

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/procedures"
)

func TestUploadIsRefusedOnceOfficersUnsubmittedFilesExceedQuota(t *testing.T) {
	var ahead time.Duration
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{}, Procedures: ProcedureFile, Calendars: procedures.Calendar,
		UploadQuota: 1 << 20, SystemClock: func() time.Time { return time.Now().Add(ahead) },
	})
	c.Load(Ward)
	c.Load(Police)
	upload := func(officer string, size int, want error) engine.Attachment {
		t.Helper()
		p, err := c.AsOfficer("ward", officer).Upload(t.Context(), strings.NewReader(strings.Repeat("x", size)))
		if !errors.Is(err, want) {
			t.Fatalf("%d bytes by %s: %v, want %v", size, officer, err, want)
		}
		return p
	}
	scan := upload("an", 600<<10, nil)
	upload("an", 600<<10, errs.ErrQuota)
	upload("binh", 600<<10, nil)

	o := PermitOpening("")
	o.Input["form"] = scan.ID
	_, err := c.OpenCase(t.Context(), o)
	Must(t, err)
	for range 512 { // submitted uploads do not count
		upload("an", 1, nil)
	}
	upload("an", 1, errs.ErrQuota)
	ahead = 25 * time.Hour
	upload("an", 1<<20, nil)
}

func TestFormDraftsAreLimitedTo50PerOfficerAndDeletedOnErasureInTheirCase(t *testing.T) {
	c, ctx := StaffedCity(t), t.Context()
	an, form := c.AsOfficer("ward", "an"), map[string][]string{"value.reason": {markedReason}}
	var ids []string
	for i := range 51 {
		ids = append(ids, c.Open(fmt.Sprint(i)).Case)
	}
	if err := an.SaveDraft(ctx, ids[0], "invented", form); !errors.Is(err, errs.ErrInvalid) {
		t.Error("under an invented event:", err)
	}
	if err := an.SaveDraft(ctx, ids[0], "consult", map[string][]string{"a": {strings.Repeat("x", 1<<20)}}); !errors.Is(err, errs.ErrInvalid) {
		t.Error("of a megabyte:", err)
	}
	for _, id := range ids[:50] {
		Must(t, an.SaveDraft(ctx, id, "consult", form))
	}
	if err := an.SaveDraft(ctx, ids[50], "consult", form); !errors.Is(err, errs.ErrQuota) {
		t.Error("one too many:", err)
	}
	Must(t, an.SaveDraft(ctx, ids[0], "consult", form))

	_, err := c.Do(ctx, ids[0], engine.Command{
		Event: engine.Erase, Actor: "an",
		Input: map[string]any{"field": "name", engine.KeyReason: "asked"},
	})
	Must(t, err)
	for i, isKept := range []bool{false, true} {
		if got, err := an.Draft(ctx, ids[i], "consult"); err != nil || (got != nil) != isKept {
			t.Errorf("after an erasure in case 0, case %d has the draft %v, %v", i, got, err)
		}
	}
}

func TestFiledUploadsCountAgainstApplicantQuotaForOneDay(t *testing.T) {
	var ahead time.Duration
	c := CityWith(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{},
		SystemClock: func() time.Time { return time.Now().Add(ahead) },
	}, ProcedureTexts["permit"])
	c.Load(Ward + "apply_online: true\n")
	pat := login(c, portal, "pat")
	upload := func() error { return ErrOf(pat.Upload(t.Context(), "scan.pdf", strings.NewReader(scanOfPaper))) }

	Must(t, ErrOf(pat.Apply(t.Context(), permitApplication(t, pat))))
	for range 511 { // each counts as a 512th of the quota
		Must(t, upload())
	}
	if err := upload(); !errors.Is(err, errs.ErrQuota) {
		t.Errorf("Upload after one filed and 511 waiting files = %v, want ErrQuota", err)
	}
	ahead = 25 * time.Hour
	Must(t, upload())
}

func TestLowDiskSpaceAbortsApplicantUploadsButNotOfficerUploads(t *testing.T) {
	scan := strings.NewReader(scanOfPaper + strings.Repeat(" ", 1<<20))
	c := CityWith(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Attachments: &memory.Attachments{},
		IsDiskLow: func() bool { return scan.Len() < 1<<19 }, // from the middle of that upload
	}, ProcedureTexts["permit"])

	_, err := login(c, portal, "pat").Upload(t.Context(), "scan.pdf", scan)
	if !errors.Is(err, errs.ErrQuota) || scan.Len() == 0 {
		t.Errorf("the applicant's Upload = %v with %d bytes unread, want ErrQuota before the end", err, scan.Len())
	}
	Must(t, ErrOf(c.AsOfficer("ward", "an").Upload(t.Context(), strings.NewReader(scanOfPaper))))
}

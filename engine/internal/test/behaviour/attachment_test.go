package behaviour

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/motcua/motcua/adapters/memory"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/audit"
	"github.com/motcua/motcua/engine/errs"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/procedures"
)

// cityWithAttachments returns a city that stores attachments, and its attachment store. The last result is an offset
// that a test can set to put the system clock ahead, which makes uploads look older.
func cityWithAttachments(t *testing.T) (*City, store.Attachments, *time.Duration) {
	attachments, ahead := &memory.Attachments{}, new(time.Duration)
	c := OpenCity(t, engine.Config{
		Store: memory.New(memory.Config{Virtual: true}), Attachments: attachments, Procedures: ProcedureFile, Calendars: procedures.Calendar,
		SystemClock: func() time.Time { return time.Now().Add(*ahead) },
	})
	c.Load(Ward)
	c.Load(Police)
	return c, attachments, ahead
}

func receive(c *City, text string) engine.Attachment {
	c.T.Helper()
	p, err := c.Upload(c.T.Context(), strings.NewReader(text))
	if err != nil {
		c.T.Fatal(err)
	}
	return p
}

// readAttachment returns the content of a case's attachment, or the error.
func readAttachment(c *City, district, id, name string) string {
	c.T.Helper()
	p, err := c.InDistrict(district).Attachment(c.T.Context(), id, name)
	if known, ok := errors.AsType[*errs.Error](err); ok {
		return known.Message.EN
	}
	if err != nil {
		c.T.Fatal(err)
	}
	defer p.Close()
	b, err := io.ReadAll(p)
	if err != nil {
		c.T.Fatal(err)
	}
	return string(b)
}

func TestAttachmentIsSharedWithChildAndErasedWithCase(t *testing.T) {
	c, attachments, ahead := cityWithAttachments(t)
	form := "%PDF-1.7 the form"
	o := PermitOpening("one")
	o.Input["form"] = receive(c, form).ID
	a, err := c.OpenCase(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if got := readAttachment(c, "ward", a.Case, "form"); got != form {
		t.Errorf("it says %q", got)
	}

	// A child is given the same attachment.
	if _, err := c.Do(t.Context(), a.Case, engine.Command{Event: "consult", Actor: "an", At: Monday.Add(time.Hour)}); err != nil {
		t.Fatal(err)
	}
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	child := c.Row("ward", a.Case).Children[0].ID
	if got := readAttachment(c, "police", child, "question"); got != form {
		t.Errorf("the child's says %q", got)
	}

	// A retry of the command succeeds without a new upload, but no other command can submit the same upload.
	if again, err := c.OpenCase(t.Context(), o); err != nil || !again.Replayed {
		t.Errorf("OpenCase again = %+v, %v; want a replay", again, err)
	}
	o.ID = "other"
	if _, err := c.OpenCase(t.Context(), o); RefusalCode(err) != "needs" || !strings.Contains(err.Error(), "already been submitted") {
		t.Error(err)
	}

	// An upload that no command submits is removed after a day. Submitted attachments stay.
	o.Input["form"] = receive(c, "never used").ID
	*ahead = 24 * time.Hour
	if _, err := c.OpenCase(t.Context(), o); RefusalCode(err) != "needs" || !strings.Contains(err.Error(), "more than a day ago") {
		t.Error(err)
	}
	left := func(want int) {
		t.Helper()
		if err := c.RunOnce(t.Context()); err != nil {
			t.Fatal(err)
		}
		if names, err := attachments.Unattached(t.Context(), time.Now().Add(time.Hour)); err != nil || len(names) != want {
			t.Errorf("%d attachments wait, want %d; %v", len(names), want, err)
		}
	}
	left(1)
	*ahead = 26 * time.Hour
	left(0)
	if got := readAttachment(c, "ward", a.Case, "form"); got != form {
		t.Errorf("it says %q", got)
	}

	v, err := audit.Replay(t.Context(), c.Store, audit.Options{Attachments: attachments})
	if err != nil || !v.OK || v.Attachments != 2 || v.MissingAttachments != 0 {
		t.Errorf("audit.Replay = %+v, %v; want OK with 2 attachments and none missing", v, err)
	}

	// An erased attachment is gone from every case that had it.
	if _, err := c.Do(t.Context(), a.Case, Erasure("form")); err != nil {
		t.Fatal(err)
	}
	for district, id := range map[string]string{"ward": a.Case, "police": child} {
		if got := readAttachment(c, district, id, map[string]string{"ward": "form", "police": "question"}[district]); !strings.Contains(got, "was erased") {
			t.Errorf("attachment in %s after the erasure = %q, want “was erased”", district, got)
		}
	}
	v, err = audit.Replay(t.Context(), c.Store, audit.Options{Attachments: attachments})
	if err != nil || !v.OK || v.Attachments != 0 || v.MissingAttachments != 0 {
		t.Errorf("audit.Replay after the erasure = %+v, %v; want OK with no attachment and none missing", v, err)
	}
}

// unclosableAttachments is a store whose files open, but fail to close.
type unclosableAttachments struct{ store.Attachments }

type unclosableFile struct{ io.ReadSeekCloser }

func (unclosableFile) Close() error { return errors.New("the connection was reset") }

func (u unclosableAttachments) Open(ctx context.Context, name string) (*store.Attachment, error) {
	file, err := u.Attachments.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	file.ReadSeekCloser = unclosableFile{file.ReadSeekCloser}
	return file, nil
}

func TestRetriedOpeningSucceedsEvenIfClosingAttachmentFileFails(t *testing.T) {
	c := OpenCity(t, engine.Config{
		Store:       memory.New(memory.Config{Virtual: true}),
		Attachments: unclosableAttachments{&memory.Attachments{}},
		Procedures:  ProcedureFile,
		Calendars:   procedures.Calendar,
	})
	c.Load(Ward)

	opening := PermitOpening("one")
	opening.Input["form"] = receive(c, "form").ID
	_, err := c.OpenCase(t.Context(), opening)
	Must(t, err)

	if again, err := c.OpenCase(t.Context(), opening); err != nil || !again.Replayed {
		t.Errorf("the retry got %+v, %v", again, err)
	}
}

// A crash between writing an entry and linking its attachments loses no attachment.
func TestAttachmentReferencedByCaseIsNotDiscarded(t *testing.T) {
	c, _, ahead := cityWithAttachments(t)
	o := PermitOpening("one")
	o.Input["form"] = receive(c, "form").ID
	a, err := AnotherNode(t, c.Store, nil).OpenCase(t.Context(), o) // this node does not link attachments to cases
	if err != nil {
		t.Fatal(err)
	}
	*ahead = 48 * time.Hour
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := readAttachment(c, "ward", a.Case, "form"); got != "form" {
		t.Errorf("attachment after two days = %q, want %q", got, "form")
	}
	c.CheckAudit()
}

func TestAuditDetectsTamperedAttachment(t *testing.T) {
	c, attachments, _ := cityWithAttachments(t)
	o := PermitOpening("one")
	o.Input["form"] = receive(c, "form").ID
	names, err := attachments.Unattached(t.Context(), time.Now().Add(time.Hour))
	if err != nil || len(names) != 1 {
		t.Fatalf("Unattached = %v, %v; want one file", names, err)
	}
	a, err := c.OpenCase(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if err := attachments.Put(t.Context(), func(w io.Writer) (string, error) {
		_, err := io.WriteString(w, "forged")
		return names[0], err
	}); err != nil {
		t.Fatal(err)
	}
	v, err := audit.Replay(t.Context(), c.Store, audit.Options{Attachments: attachments})
	if err != nil || v.OK || v.FirstDiscrepancy.Case != a.Case || !strings.Contains(v.FirstDiscrepancy.English, "not the one that was submitted") {
		t.Errorf("audit.Replay finds %+v, %v; want the forged attachment of case %s", v.FirstDiscrepancy, err, a.Case)
	}
	if err := attachments.Remove(t.Context(), names[0]); err != nil {
		t.Fatal(err)
	}
	v, err = audit.Replay(t.Context(), c.Store, audit.Options{Attachments: attachments})
	if err != nil || v.OK || v.MissingAttachments != 1 {
		t.Errorf("audit.Replay after the removal = %+v, %v; want a failure with one missing attachment", v, err)
	}
}

func TestUploadDetectsContentTypeAndRejectsEmptyOrTruncatedFile(t *testing.T) {
	c := VirtualCity(t)
	for text, want := range map[string]string{
		"%PDF-1.7":                    "application/pdf",
		"\xff\xd8\xff\xe0":            "image/jpeg",
		"\x89PNG\r\n\x1a\n...":        "image/png",
		"RIFF1234WEBPVP8 ":            "image/webp",
		"RIFF1234AVI LIST":            "",
		"%PDF":                        "",
		"<html><script>alert(1)":      "",
		"<svg xmlns='…' onload='…'/>": "",
		"GIF8":                        "",
		" %PDF-1.7":                   "",
	} {
		p := receive(c, text)
		if p.Inline != (want != "") || p.Inline && p.Type != want || !p.Inline && p.Type != "application/octet-stream" || p.Size != int64(len(text)) {
			t.Errorf("%q is %+v", text, p)
		}
	}
	cut := errors.New("the line was cut")
	if _, err := c.Upload(context.Background(), io.MultiReader(strings.NewReader("half"), iotest.ErrReader(cut))); err != cut {
		t.Error(err)
	}
	if _, err := c.Upload(t.Context(), strings.NewReader("")); !errors.Is(err, errs.ErrInvalid) {
		t.Error(err)
	}
}

// Two commands that submit the same upload at the same time both find it unused. When one case then erases the
// attachment, the other case must keep it.
func TestSharedAttachmentIsKeptUntilErasedInLastCase(t *testing.T) {
	c, attachments, _ := cityWithAttachments(t)
	const form = "%PDF-1.7 the form"
	upload := receive(c, form).ID
	racing := AnotherNode(t, c.Store, nil) // this node does not check whether an upload was already submitted
	var ids []string
	for _, id := range []string{"one", "two"} {
		o := PermitOpening(id)
		o.Input["form"] = upload
		a, err := racing.OpenCase(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		ids = append(ids, a.Case)
	}
	for _, id := range ids {
		if got := readAttachment(c, "ward", id, "form"); got != form {
			t.Errorf("it says %q", got)
		}
		if _, err := c.Do(t.Context(), id, Erasure("form")); err != nil {
			t.Fatal(err)
		}
	}
	if left, err := attachments.Unattached(t.Context(), time.Now().Add(time.Hour)); err != nil || len(left) > 0 {
		t.Errorf("Unattached after the last erasure = %v, %v; want none", left, err)
	}
}

// The front and back of a card are one attachment. Their names are as private as their content.
func TestAttachmentCanHoldSeveralFilesWithPrivateNames(t *testing.T) {
	c, attachments, ahead := cityWithAttachments(t)
	o := PermitOpening("one")
	o.Input["form"] = receive(c, "%PDF-front").Named(`C:\scans\Hoa 1.pdf`).ID + "," + receive(c, "back").Named("Hoa 2.DOCX").ID
	stored, err := attachments.Unattached(t.Context(), time.Now().Add(time.Hour))
	if err != nil || len(stored) != 2 {
		t.Fatalf("Unattached = %v, %v; want 2 files", stored, err)
	}
	// this node links no files, so the cleanup must find each file's case
	a, err := AnotherNode(t, c.Store, nil).OpenCase(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := c.Do(t.Context(), a.Case, engine.Command{Event: "consult", Actor: "an", At: Monday.Add(time.Hour)}); err != nil {
		t.Fatal(err)
	}
	*ahead = 48 * time.Hour
	if err := c.RunOnce(t.Context()); err != nil {
		t.Fatal(err)
	}
	child := c.Row("ward", a.Case).Children[0].ID
	got := readAttachment(c, "ward", a.Case, "form") + "|" +
		readAttachment(c, "police", child, "question.2") + "|" +
		readAttachment(c, "ward", a.Case, "form.3")
	if got != "%PDF-front|back|the document “form” has only files numbered 1 to 2" {
		t.Errorf("form, question.2 and form.3 read %q, want the front, the back, and that there are only 2 files", got)
	}
	back, err := c.InDistrict("ward").Attachment(t.Context(), a.Case, "form.2")
	if err != nil || back.Name != "Hoa 2.DOCX" || back.SaveAs != a.Number+"-form-2.docx" || back.Type != "application/octet-stream" || back.Close() != nil {
		t.Errorf("Attachment(form.2) = %+v, %v; want Hoa 2.DOCX, an octet stream saved as %s-form-2.docx that closes without error", back, err, a.Number)
	}
	v, err := audit.Replay(t.Context(), c.Store, audit.Options{Attachments: attachments})
	if err != nil || !v.OK || v.Attachments != 2 {
		t.Errorf("audit.Replay = %+v, %v; want OK with 2 attachments", v, err)
	}
	for _, name := range stored { // the audit reads each of them
		original, err := attachments.Open(t.Context(), name)
		if err != nil {
			t.Fatal(err)
		}
		for i, content := range []io.Reader{strings.NewReader("forged"), original} {
			err := errors.Join(attachments.Remove(t.Context(), name), attachments.Put(t.Context(), func(w io.Writer) (string, error) {
				_, err := io.Copy(w, content)
				return name, err
			}))
			v, auditErr := audit.Replay(t.Context(), c.Store, audit.Options{Attachments: attachments})
			if err != nil || auditErr != nil || v.OK != (i == 1) {
				t.Errorf("audit.Replay after replacing a file (error: %v) = %+v, %v; want OK: %t", err, v, auditErr, i == 1)
			}
		}
	}

	if _, err := c.Do(t.Context(), a.Case, Erasure("form")); err != nil {
		t.Fatal(err)
	}
	for _, name := range stored {
		if _, err := attachments.Open(t.Context(), name); !errors.Is(err, store.ErrNotFound) {
			t.Errorf("a file outlives its erasure: %v", err)
		}
	}
	c.CheckAudit()
}

func TestOnlyOfficerCanRecordDocumentAsReceivedOnPaper(t *testing.T) {
	c, attachments, _ := cityWithAttachments(t)
	o := PermitOpening("one")
	o.Input["form"] = engine.OnPaper
	a, err := c.OpenCase(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := c.OpenCase(t.Context(), o); err != nil || !again.Replayed {
		t.Errorf("OpenCase again = %+v, %v; want a replay", again, err)
	}
	if got := readAttachment(c, "ward", a.Case, "form"); !strings.Contains(got, "was received on paper") {
		t.Errorf("attachment reads %q, want “was received on paper”", got)
	}
	v, err := audit.Replay(t.Context(), c.Store, audit.Options{Attachments: attachments})
	if err != nil || !v.OK || v.Attachments != 0 || v.MissingAttachments != 0 {
		t.Errorf("audit.Replay = %+v, %v; want OK with no attachment and none missing", v, err)
	}
	o.ID, o.Actor = "two", engine.ActorApplicant
	if _, err := c.OpenCase(t.Context(), o); err == nil || !strings.Contains(err.Error(), "only an officer") {
		t.Error(err)
	}
}

package webui

import (
	"cmp"
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/motcua/motcua/adapters/annex"
	"github.com/motcua/motcua/adapters/render"
	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/admin"
	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/view"
)

// annexPage takes the annex of a decision, and previews what the decision does. One confirmation publishes its
// procedures and puts them in force. The server keeps no state: the annex travels in the form.
type annexPage struct {
	layout
	rolloutPart
	Notice *banner
	Pasted string
	// Content is the annex in base64, once it has been read.
	Content                     string
	Decision, From, Level, Body *input
	Report                      *annex.Report
	Actors                      []annexActor
	Drafts                      []annexDraft // the tables that are new or amend a procedure
	Take                        *input       // the drafts that are published
	New, Amended, Unchanged     int
	Unticked                    int
	Remarks                     []string // on the unchanged tables
	CanPublish                  bool
	HasFiles                    bool // something is to be published
}

// annexDraft is a table with the questions about it.
type annexDraft struct {
	annex.Procedure
	ID, Body string
	Changes  []render.Difference
}

// annexActor is a new actor with its confirmation, which is required if a ticked table has it.
type annexActor struct {
	annex.Actor
	IsConfirmed, IsRequired bool
}

func (req *request) showAnnex() error {
	if err := req.client.Can(req.ctx(), auth.OpProcedureLint, ""); err != nil {
		return err
	}
	p := annexPage{layout: req.newLayout(req.say("Import an annex"), "/editor/annex"), CanPublish: req.can(auth.OpProcedurePublish, "")}
	form := inputs{language: req.lang}
	var err error
	if req.r.Method == http.MethodPost {
		err = req.parseUpload()
		form.posted = req.r.PostForm
	}
	//i18n:keep sample
	p.Decision = form.ask("decision", "text", req.say("Decision"), "").hint(req.say("number and date, like 15/QĐ-UBND ngày 05/01/2027"))
	p.From = form.ask("from", "date", req.say("In force from"), "").hint(req.say("empty: at once"))
	p.Level = form.choose("level", req.say("Level"), "", req.say("As each table shows"),
		[]view.Choice{{Value: "commune", Title: req.say("Commune")}, {Value: "province", Title: req.say("Province")}})
	//i18n:keep sample
	p.Body = form.ask("body", "text", req.say("Body of the tables that name none"), "").hint(req.say("like Phòng Kinh tế"))
	if err == nil && form.posted != nil {
		err = req.readAnnex(&p, &form)
	}
	if err == nil && p.CanPublish && p.Report != nil {
		err = req.adoptAnnex(&p, &form)
	}
	status := http.StatusOK
	switch {
	case isRolloutRefusal(err):
		status, p.Notice = req.rejection(err)
	case err != nil:
		return err
	case p.IsDone && p.Wards == 0:
		return req.redirect(decisionURL(p.Report.Decision))
	case !p.CanPublish && len(p.Drafts) == 1 && len(p.Report.Procedures)+len(p.Report.LeftOut) == 1:
		if to := packedURL("/editor", url.Values{"text": {string(p.Drafts[0].Text)}}); len(to) <= maxURLLength {
			return req.redirect(to)
		}
	}
	p.Notice = cmp.Or(p.Notice, p.Stale)
	return req.render(status, "editor_annex.html", p)
}

// readAnnex adds the tables and the new actors of the submitted annex to the page.
func (req *request) readAnnex(p *annexPage, form *inputs) error {
	content, err := req.submittedAnnex(p)
	if err != nil {
		return err
	}
	o := annex.Options{
		Lang: req.lang, Decision: p.Decision.Value(), From: p.From.date(), Level: p.Level.Value(), Body: p.Body.Value(),
		Bodies: map[int]string{}, Answers: map[string]annex.Answer{},
	}
	for name := range form.posted {
		value := strings.TrimSpace(i18n.Normalise(form.posted.Get(name)))
		if key, isAnswer := strings.CutPrefix(name, "owner."); isAnswer {
			o.Answers[key] = annex.Answer{Owner: value, IsOutside: form.posted.Has("outside." + key)}
		} else if id, err := strconv.Atoi(strings.TrimPrefix(name, "body.")); err == nil {
			o.Bodies[id] = value
		}
	}
	coverage, err := admin.For(req.client).Coverage(req.ctx())
	if err != nil {
		return err
	}
	if o.Catalogue, err = annex.LoadCatalogue(req.ctx(), coverage, req.client.Procedure); err != nil {
		return err
	}
	if p.Report, err = annex.Read(content, o); err != nil {
		return &engine.Error{Kind: engine.ErrInvalid, Message: i18n.ErrorText(err)}
	}
	p.Content = base64.RawURLEncoding.EncodeToString(content)
	p.Decision.Values = []string{p.Report.Decision}
	var choices []view.Choice
	var sound []string // the tables in which nothing was guessed
	for _, table := range p.Report.Procedures {
		d := annexDraft{Procedure: table, ID: strconv.Itoa(table.Index), Body: o.Bodies[table.Index]}
		switch {
		case d.IsUnchanged:
			p.Unchanged++
			p.Remarks = slices.Compact(append(p.Remarks, d.Problems...))
			continue
		case d.Amends == 0:
			p.New++
		default:
			p.Amended++
			if d.Changes, err = req.changesOf(&table); err != nil {
				return err
			}
		}
		if p.Drafts, choices = append(p.Drafts, d), append(choices, view.Choice{Value: d.ID}); len(d.Problems)+len(d.Lost) == 0 {
			sound = append(sound, d.ID)
		}
	}
	p.Take = form.tick("take", "", sound, choices)
	p.Unticked = len(p.Drafts) - len(p.Take.Values)
	for _, w := range p.Report.Actors {
		isTaken := func(index int) bool { return p.Take.Has(strconv.Itoa(index)) }
		p.Actors = append(p.Actors, annexActor{w, form.posted.Has("right." + w.Key), p.CanPublish && slices.ContainsFunc(w.Tables, isTaken)})
	}
	if len(p.Report.LeftOut) == 0 {
		p.Pasted = "" // there is nothing to correct in it
	}
	return nil
}

// changesOf compares an amending table with the version on which it builds. It leaves out the new legal basis and date.
func (req *request) changesOf(table *annex.Procedure) ([]render.Difference, error) {
	old, err := req.client.Procedure(req.ctx(), table.Name, table.Amends)
	if err != nil {
		return nil, err
	}
	doc, err := admin.For(req.client).Lint(req.ctx(), engine.File{Name: table.Name + ".yaml", Text: table.Text})
	if err != nil || doc.Files[0].Compiled == nil {
		return nil, err
	}
	isOfDecision := func(d render.Difference) bool {
		return strings.HasPrefix(d.Path, "legal.") || strings.HasSuffix(d.Path, ".basis")
	}
	return slices.DeleteFunc(render.NewProcedureDiff(old, *doc.Files[0].Compiled, req.lang).Differences, isOfDecision), nil
}

// adoptAnnex previews the adoption of the ticked tables. If the form confirms that preview, it publishes and adopts them.
// The form may also ask only to publish them, for a decision that goes to chosen districts or has to wait for some.
func (req *request) adoptAnnex(p *annexPage, form *inputs) error {
	var a admin.Adoption
	for _, table := range p.Report.Procedures {
		// An unchanged table has a text if this decision has published it, and its adoption may have been broken off.
		if table.IsUnchanged && table.Text != nil || p.Take.Has(strconv.Itoa(table.Index)) {
			a.Files = append(a.Files, engine.File{Name: table.Name + ".yaml", Text: table.Text})
		}
	}
	if p.HasFiles = a.Files != nil; !p.HasFiles {
		return nil
	}
	var incomplete error
	if p.Decision.IsRequired = true; form.posted.Has("sure") || form.posted.Has("publish") {
		p.Decision.required()
		if incomplete = form.check(); slices.ContainsFunc(p.Actors, func(w annexActor) bool { return w.IsRequired && !w.IsConfirmed }) {
			incomplete = badRequest(nil, "nothing is recorded yet: confirm each new wording")
		}
	}
	if incomplete != nil || req.withheld != nil {
		form.posted.Del("sure")
	} else if form.posted.Get("publish") != "" {
		_, err := admin.For(req.client).Publish(req.ctx(), a.Files...)
		p.IsDone = err == nil
		return err
	}
	return cmp.Or(incomplete, req.rollOut(&p.rolloutPart, form, a))
}

// submittedAnnex returns the uploaded file, the pasted text, or the annex of an earlier preview. It stores nothing.
func (req *request) submittedAnnex(p *annexPage) (content []byte, err error) {
	if carried := req.r.PostFormValue("content"); carried != "" {
		if content, err = base64.RawURLEncoding.DecodeString(carried); err != nil {
			err = unreadableForm(err)
		}
		return content, err
	}
	p.Pasted = req.r.PostFormValue("pasted")
	file, _, err := req.r.FormFile("annex")
	switch isPasted := strings.TrimSpace(p.Pasted) != ""; {
	case err != nil && isPasted:
		return []byte(p.Pasted), nil
	case err != nil:
		return nil, badRequest(nil, "paste a table or choose a file")
	case isPasted:
		return nil, badRequest(nil, "there is both pasted text and a file; send one at a time")
	}
	content, err = io.ReadAll(file)
	return content, errors.Join(err, file.Close())
}

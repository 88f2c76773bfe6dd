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

// showAnnex shows the form for an annex and, once one is posted, what it contains. A user who may publish can also
// preview its adoption and confirm it.
func (req *request) showAnnex() error {
	if err := req.client.Can(req.ctx(), auth.OpProcedureLint, ""); err != nil {
		return err
	}

	page := annexPage{
		layout:     req.newLayout(req.say("Import an annex"), "/editor/annex"),
		CanPublish: req.can(auth.OpProcedurePublish, ""),
	}
	status := http.StatusOK
	err := req.processAnnexForm(&page)
	switch {
	case isRolloutRefusal(err): // it is shown with the form, so that the user keeps their answers
		status, page.Notice = req.rejection(err)
	case err != nil:
		return err
	case page.IsDone && page.Wards == 0: // published but not adopted, which the decision's page offers next
		return req.redirect(decisionURL(page.Report.Decision))
	case !page.CanPublish && page.isSingleDraft(): // nothing is left to do: open the editor if the draft fits a URL
		editorURL := packedURL("/editor", url.Values{"text": {string(page.Drafts[0].Text)}})
		if len(editorURL) <= maxURLLength {
			return req.redirect(editorURL)
		}
	}

	// Stale says that the user has confirmed an outdated preview. The page has one banner, and a refusal goes first.
	page.Notice = cmp.Or(page.Notice, page.Stale)
	return req.render(status, "editor_annex.html", page)
}

// isSingleDraft reports whether the annex has only one table, and that table is a draft.
func (p *annexPage) isSingleDraft() bool {
	return len(p.Drafts) == 1 && len(p.Report.Procedures)+len(p.Report.LeftOut) == 1
}

// processAnnexForm adds the questions to the page, and acts on the answers if the form was posted.
// The page has its questions even after an error, so that it can be shown with the refusal.
func (req *request) processAnnexForm(page *annexPage) error {
	form := inputs{language: req.lang}
	var parseErr error
	if req.r.Method == http.MethodPost {
		parseErr = req.parseUpload()
		form.posted = req.r.PostForm
	}
	req.askAboutAnnex(page, &form)
	if parseErr != nil {
		return parseErr
	}
	if form.posted == nil { // a GET only shows the empty form
		return nil
	}

	if err := req.readAnnex(page, &form); err != nil {
		return err
	}
	if !page.CanPublish { // such a user only sees the drafts, and gets no preview of their adoption
		return nil
	}
	return req.adoptAnnex(page, &form)
}

// askAboutAnnex asks for what an annex may leave out.
func (req *request) askAboutAnnex(page *annexPage, form *inputs) {
	page.Decision = form.ask("decision", "text", req.say("Decision"), "")
	//i18n:keep sample
	page.Decision.hint(req.say("number and date, like 15/QĐ-UBND ngày 05/01/2027"))
	page.From = form.ask("from", "date", req.say("In force from"), "").hint(req.say("empty: at once"))

	levels := []view.Choice{
		{Value: "commune", Title: req.say("Commune")},
		{Value: "province", Title: req.say("Province")},
	}
	page.Level = form.choose("level", req.say("Level"), "", req.say("As each table shows"), levels)
	page.Body = form.ask("body", "text", req.say("Body of the tables that name none"), "")
	//i18n:keep sample
	page.Body.hint(req.say("like Phòng Kinh tế"))
}

// readAnnex adds the tables and the new actors of the submitted annex to the page.
func (req *request) readAnnex(page *annexPage, form *inputs) error {
	content, err := req.submittedAnnex(page)
	if err != nil {
		return err
	}

	options := req.annexOptions(page, form.posted)
	coverage, err := admin.For(req.client).Coverage(req.ctx())
	if err != nil {
		return err
	}
	if options.Catalogue, err = annex.LoadCatalogue(req.ctx(), coverage, req.client.Procedure); err != nil {
		return err
	}

	if page.Report, err = annex.Read(content, options); err != nil {
		// Read fails only if it refuses the whole file. As ErrInvalid, its message is shown with the form instead of
		// on an error page.
		return &engine.Error{Kind: engine.ErrInvalid, Message: i18n.ErrorText(err)}
	}
	page.Content = base64.RawURLEncoding.EncodeToString(content)
	page.Decision.Values = []string{page.Report.Decision}

	if err := req.addAnnexDrafts(page, form, nil); err != nil {
		return err
	}
	// If something was left out, the page offers the pasted text again for correction. Otherwise it is not needed.
	if len(page.Report.LeftOut) == 0 {
		page.Pasted = ""
	}
	return nil
}

// annexOptions returns the answers of the posted form as options for reading the annex, without the catalogue.
func (req *request) annexOptions(page *annexPage, posted url.Values) annex.Options {
	options := annex.Options{
		Lang:     req.lang,
		Decision: page.Decision.Value(),
		From:     page.From.date(),
		Level:    page.Level.Value(),
	}

	return options
}

// addAnnexDrafts counts the tables of the report, and asks which of the new and amending ones to take.
// bodies has the bodies that the user has entered, by the index of their table.
func (req *request) addAnnexDrafts(page *annexPage, form *inputs, bodies map[int]string) error {
	var choices []view.Choice
	var sound []string // the tables that have no problems and lose nothing, which are ticked at first
	for index, table := range page.Report.Procedures {
		// An unchanged table gives the user nothing to choose, so it is just counted, and its problems are remarks.
		if table.IsUnchanged {
			page.Unchanged++
			continue
		}

		draft := annexDraft{Procedure: table, ID: strconv.Itoa(index), Body: bodies[index]}
		if table.Amends == 0 { // there is no earlier version to compare it with
			page.New++
		} else {
			page.Amended++
			changes, err := req.changesOf(&table)
			if err != nil {
				return err
			}
			draft.Changes = changes
		}

		page.Drafts = append(page.Drafts, draft)
		choices = append(choices, view.Choice{Value: draft.ID})
		if !table.IsWithheld && len(table.Lost) == 0 {
			sound = append(sound, draft.ID)
		}
	}

	page.Take = form.tick("take", "", sound, choices)
	page.Unticked = len(page.Drafts) - len(page.Take.Values)
	return nil
}

// changesOf compares an amending table with the version on which it builds. It leaves out the changes under "legal"
// and those of any basis, which come with the new decision.
func (req *request) changesOf(table *annex.Procedure) ([]render.Difference, error) {
	old, err := req.client.Procedure(req.ctx(), table.Name, table.Amends)
	if err != nil {
		return nil, err
	}

	lint, err := admin.For(req.client).Lint(req.ctx(), engine.File{Name: table.Name + ".yaml", Text: table.Text})
	if err != nil {
		return nil, err
	}
	amended := lint.Files[0].Compiled
	if amended == nil { // the draft has errors, so it cannot be compared
		return nil, nil
	}

	diff := render.NewProcedureDiff(old, *amended, req.lang)
	isOfDecision := func(d render.Difference) bool {
		return strings.HasPrefix(d.Path, "legal.") || strings.HasSuffix(d.Path, ".basis")
	}
	return slices.DeleteFunc(diff.Differences, isOfDecision), nil
}

// adoptAnnex previews the adoption of the ticked tables, and of those that the decision has published already. It
// publishes and adopts them only once a complete form confirms that preview. The form may instead ask just to publish
// them, for a decision that goes to chosen districts or has to wait for some.
func (req *request) adoptAnnex(page *annexPage, form *inputs) error {
	var adoption admin.Adoption
	for index, table := range page.Report.Procedures {
		// An unchanged table has a text if this decision has published it, and its adoption may have been broken off.
		isPublishedByDecision := table.IsUnchanged && table.Text != nil
		if !table.IsWithheld && (isPublishedByDecision || page.Take.Has(strconv.Itoa(index))) {
			adoption.Files = append(adoption.Files, engine.File{Name: table.Name + ".yaml", Text: table.Text})
		}
	}
	page.HasFiles = adoption.Files != nil
	if !page.HasFiles {
		return nil
	}

	// A preview may have gaps. The answers must be complete only when something is to be recorded.
	page.Decision.IsRequired = true
	var incomplete error
	if form.posted.Has("sure") || form.posted.Has("publish") {
		incomplete = page.checkAnswers(form)
	}

	switch {
	// A withheld form was sent after its session had ended. It must record nothing until the user sends it again.
	case incomplete != nil || req.withheld != nil:
		form.posted.Del("sure") // so that rollOut only previews
	case form.posted.Get("publish") != "":
		if _, err := admin.For(req.client).Publish(req.ctx(), adoption.Files...); err != nil {
			return err
		}
		page.IsDone = true
		return nil
	}

	// An incomplete form is shown again with its preview. The page has one banner, so the missing answers come first.
	err := req.rollOut(&page.rolloutPart, form, adoption)
	return cmp.Or(incomplete, err)
}

// checkAnswers marks a missing decision, and returns an ErrInvalid unless the form is complete.
func (p *annexPage) checkAnswers(form *inputs) error {
	p.Decision.required()
	isUnconfirmed := func(actor annexActor) bool { return actor.IsRequired && !actor.IsConfirmed }
	if slices.ContainsFunc(p.Actors, isUnconfirmed) {
		return badRequest(nil, "nothing is recorded yet: confirm each new wording")
	}
	return form.check()
}

// submittedAnnex returns the uploaded file, the pasted text, or the annex of an earlier preview. It stores nothing.
func (req *request) submittedAnnex(page *annexPage) (content []byte, err error) {
	// A browser does not send a file twice, so the form of a preview carries the annex in a hidden input.
	if carried := req.r.PostFormValue("content"); carried != "" {
		content, err = base64.RawURLEncoding.DecodeString(carried)
		if err != nil {
			return nil, unreadableForm(err)
		}
		return content, nil
	}

	page.Pasted = req.r.PostFormValue("pasted")
	isPasted := strings.TrimSpace(page.Pasted) != ""
	file, _, err := req.r.FormFile("annex")
	if err != nil { // the form has no file
		if isPasted {
			return []byte(page.Pasted), nil
		}
		return nil, badRequest(nil, "paste a table or choose a file")
	}
	if isPasted {
		return nil, badRequest(nil, "there is both pasted text and a file; send one at a time")
	}

	content, err = io.ReadAll(file)
	return content, errors.Join(err, file.Close())
}

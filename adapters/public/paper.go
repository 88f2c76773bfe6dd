package public

import (
	"net/http"
	"slices"

	"github.com/motcua/motcua/adapters/internal/slip"
	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
)

func paperURL(c *applicant.Case, issued applicant.Paper) string {
	return caseURL(c.Number) + "/papers/" + issued.ID
}

// slipPage is the template data for the page that displays a slip: a printable form that the office issues to the
// applicant, such as a receipt.
type slipPage struct {
	layout
	Sheet slip.Sheet
	Back  link
}

// showPaper serves one of the documents that the office has issued to the applicant, selected by the id in the URL. A
// file is sent as a download. A slip is shown as a page.
func (req *request) showPaper(own *ownCase) error {
	id := req.r.PathValue("id")
	i := slices.IndexFunc(own.Papers, func(p applicant.Paper) bool { return p.ID == id })
	if i < 0 {
		return errNoPage
	}

	if own.Papers[i].Kind == applicant.FileKind {
		return req.download(own, id)
	}
	return req.showSlip(own, own.Papers[i])
}

func (req *request) download(own *ownCase, id string) error {
	file, err := own.client.File(req.ctx(), own.Number, id)
	if err != nil {
		return err
	}
	defer file.Close()

	web.ServeDownload(req.w, req.r, file.SaveAs, file.Type, file)
	return nil
}

// showSlip serves a printable form that the office has issued to the applicant, such as a receipt, as an HTML page.
func (req *request) showSlip(own *ownCase, issued applicant.Paper) error {
	filled, err := own.client.Slip(req.ctx(), own.Number, issued.ID)
	if err != nil {
		return err
	}
	sheet, err := slip.New(&filled, web.SiteURL(req.r, req.PublicURL))
	if err != nil {
		return err
	}

	page := slipPage{req.newLayout(issued.Title, own.DistrictTitle), sheet, req.backToCase(own)}
	return req.render(http.StatusOK, "slip.html", page)
}

func (req *request) backToCase(own *ownCase) link {
	return link{req.tr("for_applicant::Case %s", own.Number), caseURL(own.Number)}
}

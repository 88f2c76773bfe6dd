package annex

// reuseColumns gives the headings the meanings that they have in the catalogue.
func (c Catalogue) reuseColumns(w *Worksheet) {}

// reuseTitles marks the rows that are titles in the catalogue.
func (c Catalogue) reuseTitles(w *Worksheet) {}

// reuseActors gives the actors the marks that they have in the catalogue.
func (c Catalogue) reuseActors(w *Worksheet) {}

// reuseRows gives the rows of each table the marks that they have in the procedure that it amends.
func (c Catalogue) reuseRows(w *Worksheet, level string) {}

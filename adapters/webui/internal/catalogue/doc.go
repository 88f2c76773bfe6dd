// Package catalogue serves the pages of published procedures: the catalogue, a procedure with its map, its use by
// district, its adoption, and the migration of open cases.
package catalogue

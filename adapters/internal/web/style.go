package web

import _ "embed" // for Style

// Style is the base of every page's style sheet: colours, type, controls, cards and the main bar.
//
//go:embed style.css
var Style string

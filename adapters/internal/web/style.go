package web

import _ "embed" // for Style

// Style is the CSS that all pages share. It defines the colours, typography, form controls, cards and navigation bar.
//
//go:embed style.css
var Style string

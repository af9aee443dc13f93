package model

// Names of the files that Save and SaveIndex write.
const (
	HTMLFile     = "report.html"
	IndexFile    = "index.html"
	JUnitFile    = "junit.xml"
	MarkdownFile = "summary.md"
)

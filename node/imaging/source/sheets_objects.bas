' Prepares the charts and tables of a workbook.

' PrepareChart keeps shape on one page if it is a chart, and hides the cells that it covers.
Sub PrepareChart(sheet, shape)
	Const Slack = 50
	Dim chart, covered, x0 As Long, y0 As Long, x1 As Long, y1 As Long
	If UCase(shape.CLSID) <> "12DCAE26-281F-416F-A234-C3086127382E" Then Exit Sub
	chart = shape.Model
	If IsNull(chart) Then Exit Sub
	If IsSqueezed(chart, shape) Then listing.writeString(String(3, Chr(12)) & Chr(10))
	x0 = IndexAt(sheet, shape.Position.X - Slack, False) : x1 = IndexAt(sheet, shape.Position.X + shape.Size.Width + Slack, False) - 2
	y0 = IndexAt(sheet, shape.Position.Y - Slack, True) : y1 = IndexAt(sheet, shape.Position.Y + shape.Size.Height + Slack, True) - 2
	If x1 < x0 Or y1 < y0 Then Exit Sub
	tall(tallCount) = sheet.getCellRangeByPosition(x0, Larger(y0 - 1, 0), x1, y1 + 1).RangeAddress : tallCount = tallCount + 1
	If chart.PageBackground.FillStyle = com.sun.star.drawing.FillStyle.SOLID And chart.PageBackground.FillTransparence = 0 And shape.LayerID = 0 Then
		covered = sheet.getCellRangeByPosition(x0, y0, x1, y1)
		' The flags select all but strings, which may run on. Beyond the used columns, the query returns the last of them.
		covered = covered.queryContentCells(19).queryIntersection(covered.RangeAddress)
		If covered.Count > 0 Then Hide(covered)
	End If
End Sub

' IsSqueezed reports whether a chart's legend leaves no room for its plot. Excel would shorten the legend.
Function IsSqueezed(chart, shape) As Boolean
	On Error GoTo Unknown
	IsSqueezed = chart.HasLegend And 10 * Larger(chart.Diagram.Size.Width, chart.Diagram.Size.Height) < Smaller(shape.Size.Width, shape.Size.Height)
Unknown:
End Function

' IndexAt returns the first row or column that begins at or after a position.
Function IndexAt(sheet, position As Long, isRow As Boolean) As Long
	Dim low As Long, high As Long, middle As Long, at As Long
	high = IIf(isRow, 65535, 1023)
	Do While low < high
		middle = (low + high) \ 2
		If isRow Then at = sheet.getCellByPosition(0, middle).Position.Y Else at = sheet.getCellByPosition(middle, 0).Position.X
		If at < position Then low = middle + 1 Else high = middle
	Loop
	IndexAt = low
End Function

' RuleTables stands in for the styles of Excel's tables, which LibreOffice does not draw. Lines separate
' the rows of a table that has no borders, and headings that are white without a fill become black.
Sub RuleTables()
	Const ThinLine = 18
	Const MaxEmptyRows = 20 ' ruled, they would be printed
	Dim table, cells, heading, part, isWhite As Boolean, isBare As Boolean
	Dim rule As New com.sun.star.table.BorderLine2
	rule.LineWidth = ThinLine : rule.OuterLineWidth = ThinLine
	For Each table In book.DatabaseRanges
		cells = table.ReferredCells
		If table.ContainsHeader And Not IsNull(cells) Then
			heading = cells.getCellRangeByPosition(0, 0, cells.Columns.Count - 1, 0)
			isWhite = True : isBare = cells.Rows.Count - CountCells(cells.getCellRangeByPosition(0, 0, 0, cells.Rows.Count - 1)) <= MaxEmptyRows
			For Each part In heading.CellFormatRanges
				isWhite = isWhite And part.CharColor = White And part.IsCellBackgroundTransparent
			Next
			For Each part In cells.UniqueCellFormatRanges
				isBare = isBare And part.TopBorder2.LineWidth + part.BottomBorder2.LineWidth + part.LeftBorder2.LineWidth + part.RightBorder2.LineWidth = 0
			Next
			If isWhite Then heading.CharColor = 0
			If isBare Then cells.BottomBorder2 = rule
		End If
	Next
End Sub

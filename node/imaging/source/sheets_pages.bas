' Scales a sheet and divides it into pages.

' MoveBreaks moves each automatic page break that would cut a merged cell or a chart to its top, if
' the page stays half full.
Sub MoveBreaks(sheet)
	Dim page, box, i As Long, k As Long, row As Long, middle As Long
	Do While i < book.getRendererCount(sheet, Array()) - 1 And i < MaxBreaks ' RowPageBreaks may assume another scale
		page = PageRange(sheet, i)
		If IsEmpty(page) Then Exit Sub
		row = page.EndRow + 1
		middle = (sheet.getCellByPosition(0, page.StartRow).Position.Y + sheet.getCellByPosition(0, page.EndRow).Position.Y) / 2
		For k = 0 To tallCount - 1
			box = tall(k)
			If box.StartRow < row And row <= box.EndRow Then
				If sheet.getCellByPosition(0, box.StartRow).Position.Y > middle And Not sheet.Rows(row).IsManualPageBreak Then row = box.StartRow
			End If
		Next
		If row <= page.EndRow Then sheet.Rows(row).IsStartOfNewPage = True
		i = i + 1
	Loop
End Sub

' RepeatFrozenRows prints the headings that stay on the author's screen on every page, unless the author has set up
' the pages.
Sub RepeatFrozenRows(sheet, style)
	Dim view, frozen, first As Long, last As Long
	If sheet.PrintTitleRows Or HasManualBreak(sheet.RowPageBreaks) Then Exit Sub
	view = book.CurrentController
	view.setActiveSheet(sheet)
	If Not view.hasFrozenPanes() Then Exit Sub
	last = view.SplitRow - 1
	first = view.getByIndex(0).FirstVisibleRow
	If last < first Then Exit Sub
	frozen = sheet.getCellRangeByPosition(0, first, 0, last)
	If frozen.Size.Height > style.Height / 6 Then Exit Sub
	sheet.TitleRows = frozen.RangeAddress : sheet.PrintTitleRows = True
End Sub

' PageRange returns the address of the cells on page i of a sheet.
Function PageRange(sheet, i As Long)
	Dim entry
	For Each entry In book.getRenderer(i, sheet, Array())
		If entry.Name = "SourceRange" Then PageRange = entry.Value
	Next
End Function

' CountCrossings records a text that runs over the columns of box.
Sub CountCrossings(box)
	Const MaxColumns = 200
	Dim at, column As Long
	at = box.RangeAddress
	For column = at.StartColumn + 1 To Smaller(at.EndColumn, at.StartColumn + MaxColumns)
		crossings(column) = crossings(column) + 1
	Next
End Sub

' MoveColumnBreaks moves each break of a split sheet to the column in the last third of its page
' where it cuts the fewest texts.
Sub MoveColumnBreaks(sheet)
	Dim page, i As Long, column As Long, best As Long, limit As Long
	Do While i < book.getRendererCount(sheet, Array()) - 1 And i < MaxBreaks
		page = PageRange(sheet, i)
		If IsEmpty(page) Then Exit Sub
		If page.StartColumn >= best And page.EndColumn < UsedArea(sheet).RangeAddress.EndColumn Then
			best = page.EndColumn + 1
			limit = (sheet.getCellByPosition(page.StartColumn, 0).Position.X + 2 * sheet.getCellByPosition(best, 0).Position.X) / 3
			For column = page.EndColumn To page.StartColumn + 1 Step -1
				If crossings(column) < crossings(best) And sheet.getCellByPosition(column, 0).Position.X >= limit Then best = column
			Next
			If best <= page.EndColumn Then sheet.Columns(best).IsStartOfNewPage = True
		End If
		i = i + 1
	Loop
End Sub

Function HasManualBreak(breaks) As Boolean
	Dim entry
	For Each entry In breaks
		If entry.ManualBreak Then HasManualBreak = True
	Next
End Function

' LeastScale returns the smallest factor for the page style that reduces type on the fax by no more than
' least. It replaces very large paper.
Function LeastScale(style, least As Double) As Double
	If style.Width > MaxPaper And style.Height > MaxPaper Then style.Width = 21000 : style.Height = 29700 : style.IsLandscape = False
	LeastScale = Smaller(0.9, least * Larger(1, Smaller(style.Width, style.Height) / FaxWidth)) ' larger paper is reduced again
End Function

' SharesStyle reports whether another sheet with content has the page style of sheet.
Function SharesStyle(sheet) As Boolean
	Dim other
	For Each other In book.Sheets
		If other.IsVisible And other.PageStyle = sheet.PageStyle And other.Name <> sheet.Name Then
			If CountCells(UsedArea(other)) > 0 Then SharesStyle = True : Exit Function
		End If
	Next
End Function

' FitWidth scales a sheet of the given width to one page, but not below the factor least.
Sub FitWidth(sheet, style, width As Long, least As Double)
	Dim sides As Long, size, fitted As Boolean
	fitted = style.ScaleToPagesX > 0 Or style.ScaleToPages > 0
	If fitted And style.Width - style.LeftMargin - style.RightMargin >= width * least Then Exit Sub
	If Not fitted And style.PageScale > 0 And style.PageScale < 100 Then ' the author's own reduction
		If style.Width - style.LeftMargin - style.RightMargin >= width * style.PageScale / 99 Then Exit Sub
	End If
	If style.Width - style.LeftMargin - style.RightMargin < width * 0.9 Then
		If style.LeftMargin > Margin Then style.LeftMargin = Margin
		If style.RightMargin > Margin Then style.RightMargin = Margin
	ElseIf style.PageScale > 100 And style.Width - style.LeftMargin - style.RightMargin >= width * style.PageScale / 99 Then
		Exit Sub
	End If
	sides = style.LeftMargin + style.RightMargin
	If style.Width < style.Height And style.Width - sides < width * least Then
		size = style.Size
		size.Width = style.Height : size.Height = style.Width
		style.IsLandscape = True
		style.Size = size
	End If
	If style.Width - sides < width * least * 0.95 Then ' one column is not worth a page
		style.PageScale = Int(least * 100) : isSplit = True
		style.PrintHeaders = True : style.PrintGrid = True ' row numbers connect the parts
		MoveColumnBreaks(sheet)
	ElseIf Not fitted Then
		style.ScaleToPagesX = 1
	End If
End Sub

' FitSections scales a sheet so that the columns between its author's page breaks still fit on a page.
Sub FitSections(sheet, style, width As Long, least As Double)
	Dim entry, start As Long, x As Long, widest As Long, factor As Double
	For Each entry In sheet.ColumnPageBreaks
		If entry.ManualBreak Then
			x = Smaller(width, sheet.getCellByPosition(entry.Position, 0).Position.X)
			widest = Larger(widest, x - start) : start = x
		End If
	Next
	factor = 0.99 * (style.Width - style.LeftMargin - style.RightMargin) / Larger(1, Larger(widest, width - start))
	If factor >= least And 100 * factor < style.PageScale Then style.PageScale = Int(100 * factor)
End Sub

' FitHeight keeps a sheet on one page if little of it would be on a second. It lifts the author's limit
' on pages if the sheet would be scaled below the factor least.
Sub FitHeight(style, width As Long, height As Long, least As Double)
	Const MaxOverflow = 1.2
	Dim across As Double, down As Double, pages As Long
	across = (style.Width - style.LeftMargin - style.RightMargin) / Larger(width, 1)
	down = (style.Height - style.TopMargin - style.BottomMargin - IIf(style.HeaderIsOn, style.HeaderHeight, 0) - IIf(style.FooterIsOn, style.FooterHeight, 0)) / Larger(height, 1)
	pages = Larger(style.ScaleToPages, style.ScaleToPagesY)
	If across < least Then Exit Sub
	If pages > 0 And pages * down < 0.9 * least Then
		style.ScaleToPagesX = 1 : style.ScaleToPagesY = 0
	ElseIf pages = 0 And down >= 1.1 * least And down < Smaller(across, 1) And down * MaxOverflow >= Smaller(across, 1) Then
		style.ScaleToPagesX = 1 : style.ScaleToPagesY = 1
	End If
End Sub

' NarrowBlankEdges narrows the columns to the left and right of a wide sheet's content, which a fill or
' border has made part of it.
Sub NarrowBlankEdges(sheet)
	Const MaxColumns = 100
	Dim used, content, first As Long, last As Long
	used = UsedArea(sheet)
	last = used.RangeAddress.EndColumn
	If used.Size.Width < MaxPaper Or last > MaxColumns Or sheet.DrawPage.Count > 0 Or CountCells(used) = 0 Then Exit Sub
	Do While sheet.Columns(first).queryContentCells(AnyContent).Count = 0
		first = first + 1
	Loop
	Do While sheet.Columns(last).queryContentCells(AnyContent).Count = 0
		last = last - 1
	Loop
	content = sheet.createCursorByRange(sheet.getCellRangeByPosition(first, 0, last, used.RangeAddress.EndRow))
	content.collapseToMergedArea()
	NarrowColumns(used, 0, first - 2)
	NarrowColumns(used, content.RangeAddress.EndColumn + 3, used.RangeAddress.EndColumn)
End Sub

' NarrowColumns narrows a part of area if its columns are all alike, unlike those of a bar chart of fills.
Sub NarrowColumns(area, first As Long, last As Long)
	Dim block, part
	If last < first Then Exit Sub
	block = area.getCellRangeByPosition(first, 0, last, area.RangeAddress.EndRow)
	For Each part In block.CellFormatRanges
		If part.Columns.Count <= last - first Then Exit Sub
	Next
	For Each part In block.Columns
		If part.IsVisible Then part.Width = Smaller(part.Width, Narrowest)
	Next
End Sub

' HideSpareRows hides most of the empty rows that a fill, border or formula adds below a list, often up to row 1000.
Sub HideSpareRows(sheet)
	Const Kept = 50, MinSpare = 150
	Dim last As Long
	If UsedArea(sheet).RangeAddress.EndRow < MinSpare Then Exit Sub
	last = LastEntry(sheet)
	If UsedArea(sheet).RangeAddress.EndRow - last >= MinSpare Then HideRowsFrom(sheet, last + Kept)
End Sub

' HideSparePages hides the pages after the last entry if they have only empty rows, and no fill that could be a mark.
Sub HideSparePages(sheet)
	Dim used, page, part, first As Long, i As Long
	used = UsedArea(sheet).RangeAddress
	first = LastEntry(sheet) + 1
	If first > used.EndRow Then Exit Sub
	For i = 0 To Smaller(book.getRendererCount(sheet, Array()) - 1, MaxBreaks)
		page = PageRange(sheet, i)
		If IsEmpty(page) Then Exit Sub
		If page.EndRow + 1 >= first Then Exit For
	Next
	If IsEmpty(page) Then Exit Sub
	If page.EndRow + 1 < first Or page.EndRow >= used.EndRow Then Exit Sub
	For Each part In sheet.getCellRangeByPosition(0, page.EndRow + 1, used.EndColumn, used.EndRow).UniqueCellFormatRanges
		If (Not part.IsCellBackgroundTransparent And part.CellBackColor <> White) Or part.ConditionalFormat.Count > 0 Then Exit Sub
	Next
	HideRowsFrom(sheet, page.EndRow + 1)
End Sub

' LastEntry returns the last row of a sheet that shows a value.
Function LastEntry(sheet) As Long
	Dim used, address, row, last As Long, k As Long
	used = UsedArea(sheet)
	For Each address In used.queryContentCells(AnyContent).RangeAddresses
		last = Larger(last, address.EndRow)
	Next
	For k = 1 To MaxCells
		row = used.getCellRangeByPosition(0, last, used.RangeAddress.EndColumn, last)
		If last = 0 Or Not IsBlank(row) Then Exit For
		last = last - 1
	Next
	row = sheet.createCursorByRange(row)
	row.collapseToMergedArea()
	LastEntry = row.RangeAddress.EndRow
End Function

' HideRowsFrom hides the rest of a sheet, unless a shape lies there.
Sub HideRowsFrom(sheet, first As Long)
	Dim rest, shape
	rest = sheet.getCellRangeByPosition(0, first, 0, UsedArea(sheet).RangeAddress.EndRow)
	For Each shape In sheet.DrawPage
		If shape.Position.Y + shape.Size.Height > rest.Position.Y Then Exit Sub
	Next
	rest.Rows.IsVisible = False
End Sub

Function IsBlank(row) As Boolean
	Dim values
	values = row.DataArray
	IsBlank = Trim(Join(values(0), "")) = "" And row.queryFormulaCells(com.sun.star.sheet.FormulaResult.ERROR).Count = 0
End Function

' CompleteLastRow extends the printed part of a sheet to the bottom of its last merged cell. LibreOffice
' would omit a page that has only the lower part of that cell.
Sub CompleteLastRow(sheet)
	Dim used, last As Long
	used = UsedArea(sheet)
	last = used.RangeAddress.EndRow
	used.collapseToMergedArea()
	If used.RangeAddress.EndRow > last Then sheet.getCellByPosition(0, used.RangeAddress.EndRow).String = " "
End Sub

' ShowName adds the name of a sheet to its page header, unless the name is a default or the header has it.
' Otherwise only the tabs would tell the sheets of two months apart.
Sub ShowName(sheet, style)
	Const Defaults = " sheet tabelle feuil feuille hoja foglio plan planilha blad ark arkusz list лист 工作表 "
	Const HeaderHeight = 600
	Dim content, part, other, field, cursor, names As Long
	If IsNumeric(Right(sheet.Name, 1)) And InStr(Defaults, " " & Trim(Left(sheet.Name, Len(sheet.Name) - 1)) & " ") > 0 Then Exit Sub
	content = style.RightPageHeaderContent
	For Each part In Array(content.LeftText, content.CenterText, content.RightText)
		If Not style.HeaderIsOn Then part.String = ""
		names = UBound(Split(part.String, "???")) ' the text of the fields for sheet and file names
		For Each field In part.TextFields
			If field.PropertySetInfo.hasPropertyByName("FileFormat") Then names = names - 1
		Next
		If names > 0 Then Exit Sub
	Next
	If Not style.HeaderIsOn Then
		style.HeaderIsOn = True : style.HeaderIsShared = True : style.HeaderBodyDistance = Padding : style.HeaderHeight = HeaderHeight
		style.TopMargin = Larger(style.TopMargin - HeaderHeight, Smaller(style.TopMargin, Margin))
	End If
	part = content.LeftText
	For Each other In Array(content.RightText, content.CenterText) ' on a line below all others
		If UBound(Split(other.String, Chr(10))) >= UBound(Split(part.String, Chr(10))) And other.String <> "" Then part = other
	Next
	If part.String <> "" Then part.insertString(part.End, Chr(10), False)
	cursor = part.createTextCursor() : cursor.gotoEnd(False)
	part.insertTextContent(cursor, book.createInstance("com.sun.star.text.TextField.SheetName"), False)
	style.RightPageHeaderContent = content
End Sub

' ListNextEntry records the first entry below a print area that ends within a list.
' Such entries were usually added after the area was set.
Sub ListNextEntry(sheet, area)
	Dim used, last, cell, row As Long, column As Long, alike As Long, content As String
	used = UsedArea(sheet).RangeAddress
	If area.EndRow = area.StartRow Then Exit Sub
	For row = area.EndRow + 1 To Smaller(area.EndRow + 2, used.EndRow) ' the first may be a heading
		alike = 0 : content = ""
		For column = area.StartColumn To Smaller(area.EndColumn, used.EndColumn)
			last = sheet.getCellByPosition(column, area.EndRow) : cell = sheet.getCellByPosition(column, row)
			If Trim(cell.String) <> "" And sheet.Columns(column).IsVisible And sheet.Rows(row).IsVisible Then
				If Trim(last.String) <> "" And last.Type = cell.Type And last.CharColor = cell.CharColor And _
					sheet.getCellByPosition(column, area.EndRow - 1).Type = cell.Type Then alike = alike + 1
				content = content & cell.String & " "
			End If
		Next
		If alike > 1 Then listing.writeString(Chr(12) & Chr(12)) : ListText(Replace(content, Chr(10), " "))
		If alike > 1 Or content = "" Then Exit Sub
	Next
End Sub

' HasValuesOutside reports whether a cell outside areas shows more than spaces.
Function HasValuesOutside(sheet, areas) As Boolean
	Dim rest, area, cell, count As Long
	rest = book.createInstance("com.sun.star.sheet.SheetCellRanges")
	rest.addRangeAddress(sheet.RangeAddress, True)
	For Each area In areas
		rest.removeRangeAddresses(rest.queryIntersection(area).RangeAddresses)
	Next
	For Each cell In rest.Cells
		count = count + 1
		If Trim(cell.String) <> "" Or count > MaxCells Then HasValuesOutside = True : Exit Function
	Next
End Function

' Adapts the colours of a workbook to black and white. A colour of -1 is automatic, or no fill.

Const MaxFormats = 1500
Const Dark = 50, Light = 160 ' the greys between them are no good background
Const Palest = 242 ' a lighter fill may be lost

Function Luma(colour As Long) As Long
	Luma = 0.3 * Red(colour) + 0.59 * Green(colour) + 0.11 * Blue(colour)
End Function

Function Difference(a As Long, b As Long) As Long
	Difference = Larger(Abs(Red(a) - Red(b)), Larger(Abs(Green(a) - Green(b)), Abs(Blue(a) - Blue(b))))
End Function

Function Chroma(colour As Long) As Long
	Chroma = Difference(colour, RGB(Green(colour), Blue(colour), Red(colour)))
End Function

Function HasHue(colour As Long) As Boolean
	HasHue = colour > 0 And Chroma(colour) >= 16
End Function

' WithLuma mixes colour with white or black.
Function WithLuma(colour As Long, wanted As Long) As Long
	Dim target As Long, share As Double
	target = IIf(wanted > Luma(colour), 255, 0)
	share = (target - wanted) / (target - Luma(colour))
	WithLuma = RGB(target - share * (target - Red(colour)), target - share * (target - Green(colour)), target - share * (target - Blue(colour)))
End Function

' AdaptColours gives the visible text of the sheets contrast, also under the conditional formats of an Excel file.
Sub AdaptColours()
	Dim sheet, formats, part, styles, key, fill As Long, isFixed As Boolean, isLocked As Boolean
	For Each sheet In book.Sheets
		isLocked = isLocked Or sheet.isProtected() ' it locks all styles
		formats = UsedArea(sheet).UniqueCellFormatRanges
		If sheet.IsVisible And Not sheet.isProtected() And formats.Count <= MaxFormats Then
			For Each part In formats
				fill = IIf(part.CellBackColor < 0, White, part.CellBackColor)
				isFixed = HasConditionalInk(part, fill) Or (Luma(fill) < Light And HasRichText(part)) ' Repaint would miss light text
				Repaint(part, fill, IIf(isFixed, fill, PlainFill(fill, part.Cells.hasElements() And Luma(Larger(part.CharColor, 0)) < 128)))
			Next
		End If
	Next
	If isLocked Then Exit Sub
	styles = book.StyleFamilies.getByName("CellStyles")
	For Each key In styles.ElementNames
		If InStr(key, "ConditionalStyle") + InStr(key, "Excel_CondFormat") > 0 Then
			part = styles.getByName(key) : fill = part.CellBackColor
			If fill >= 0 Then Repaint(part, fill, PlainFill(fill, Luma(Larger(part.CharColor, 0)) < 128))
		End If
	Next
End Sub

' HasConditionalInk reports whether a condition makes the text of cells light, or hides it in their fill.
Function HasConditionalInk(cells, fill As Long) As Boolean
	Dim entry, styles, style
	styles = book.StyleFamilies.getByName("CellStyles")
	For Each entry In cells.ConditionalFormat
		If styles.hasByName(entry.StyleName) Then
			style = styles.getByName(entry.StyleName)
			If style.CharColor >= 0 And (style.IsCellBackgroundTransparent And (Luma(style.CharColor) >= 128 Or style.CharColor = fill)) Then HasConditionalInk = True
		End If
	Next
End Function

Function HasRichText(cells) As Boolean
	HasRichText = cells.queryContentCells(com.sun.star.sheet.CellFlags.FORMATTED).Count > 0
End Function

' PlainFill moves a fill away from the middle greys, on which small text breaks up.
' A fill on which a screen hides black text stays, because it may be a redaction.
Function PlainFill(fill As Long, hasDarkText As Boolean) As Long
	Const Legible = 80 ' a difference, of 255
	PlainFill = fill
	If Luma(fill) > Palest And Chroma(fill) >= 32 Then
		PlainFill = WithLuma(fill, Palest)
	ElseIf Luma(fill) < Light And (Luma(fill) >= 128 Or (hasDarkText And Difference(fill, 0) >= Legible)) Then
		PlainFill = WithLuma(fill, Light)
	ElseIf Luma(fill) >= NearlyBlack And Luma(fill) < 128 And Not hasDarkText Then
		PlainFill = WithLuma(fill, Dark)
	End If
End Function

' Repaint replaces the fill of part, which is a style or has cells of one format, with shown. Text in
' about the fill's own colour is hidden on purpose, and stays so.
Sub Repaint(part, fill As Long, shown As Long)
	Const Visible = 32, Ample = 100 ' differences, of 255
	Dim ink As Long, isStyle As Boolean
	ink = Larger(part.CharColor, 0)
	isStyle = part.supportsService("com.sun.star.style.CellStyle")
	If Luma(shown) < NearlyBlack And Luma(ink) <= Luma(fill) And Difference(ink, fill) < Ample Then Exit Sub
	If Difference(ink, fill) < Visible Then
		If shown = fill Then Exit Sub
		If Not isStyle Then
			If HasRichText(part) Then Exit Sub ' its words have their own colours
		End If
		part.CharColor = shown
	ElseIf Luma(shown) < 128 Then
		If Luma(ink) < 200 Then part.CharColor = White
	ElseIf Luma(shown) - Luma(ink) < Ample Or (isStyle And shown <> fill) Then
		part.CharColor = 0
	End If
	If shown <> fill Then part.CellBackColor = shown
End Sub

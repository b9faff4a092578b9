' Shows the ticks and other signs of Windows' symbol fonts. The constant Signs is generated: for each
' font, its name between bars, and then pairs of a letter and its sign.

Function IsSymbolFont(fontName As String) As Boolean
	IsSymbolFont = InStr(Signs, "|" & fontName & "|") > 0
End Function

Function IsTranslated(fontName As String) As Boolean
	IsTranslated = InStr("|Symbol|Wingdings|Wingdings 2|", "|" & fontName & "|") > 0
End Function

' SignOf returns the sign that a symbol font shows for letter, or "" if it is unknown.
Function SignOf(fontName As String, letter As String) As String
	Dim at As Long
	at = InStr(Signs, "|" & fontName & "|") + Len(fontName) + 2
	Do While Mid(Signs, at, 1) <> "|"
		If Mid(Signs, at, 1) = letter Then SignOf = Mid(Signs, at + 1, 1) : Exit Function
		at = at + 2
	Loop
End Function

' ShowSigns gives a cell with one letter of a symbol font a number format that shows its sign. Formulas
' that count the letters keep their results. LibreOffice translates other cells, with some gaps.
Sub ShowSigns(part)
	Dim cell, sign As String, count As Long, locale As New com.sun.star.lang.Locale
	part.CharFontCharSet = com.sun.star.awt.CharSet.SYMBOL
	For Each cell In part.Cells
		count = count + 1
		If count > MaxCells Then Exit Sub
		sign = SignOf(cell.CharFontName, Trim(cell.String))
		If sign <> "" And cell.Value = 0 Then
			SetFormat(cell, "0;-0;0;""" & sign & """", locale)
			If cell.String = sign Then cell.CharFontName = "DejaVu Sans" : cell.CharFontCharSet = 0
		End If
	Next
End Sub

' Letters returns content, the text of cell, with a line break for each part that LibreOffice draws as signs.
Function Letters(cell, content As String) As String
	Dim paragraph, portion, kept As String, mixed As Boolean
	If IsTranslated(cell.CharFontName) Then Exit Function
	If cell.Type = com.sun.star.table.CellContentType.TEXT And cell.queryContentCells(com.sun.star.sheet.CellFlags.FORMATTED).Count > 0 Then
		For Each paragraph In cell
			For Each portion In paragraph
				If IsTranslated(portion.CharFontName) Then mixed = True : kept = kept & Chr(10) Else kept = kept & portion.String
			Next
			kept = kept & Chr(10)
		Next
	End If
	Letters = IIf(mixed, kept, content)
End Function

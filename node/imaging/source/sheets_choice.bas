' Selects the sheets to print.

' ChooseSheets lists the visible sheets with content, and hides all but the wanted ones. wanted has the
' parts of Options.Sheets, each between slashes. Formulas can still refer to hidden sheets.
Sub ChooseSheets(wanted As String)
	Dim filled As New Collection, sheet, active As String, isDrawn As Boolean
	For Each sheet In book.Sheets
		If sheet.IsVisible And CountCells(UsedArea(sheet)) + sheet.DrawPage.Count > 0 Then
			filled.Add(sheet)
			If active = "" Or sheet.Name = book.CurrentController.ActiveSheet.Name Then active = sheet.Name
		End If
	Next
	If wanted = "/?/" Then wanted = "/" & Trim(active) & "/"
	For Each sheet In filled
		isDrawn = IsWanted(sheet, wanted)
		If isDrawn Then drawnSheets = drawnSheets + 1
		listing.writeString(String(3, Chr(12)) & IIf(sheet.Name = active, "active ", "") & IIf(isDrawn, "drawn:", ":"))
		ListText(Trim(sheet.Name))
	Next
	If drawnSheets = 0 Or drawnSheets = filled.Count Then Exit Sub
	For Each sheet In book.Sheets
		If Not IsWanted(sheet, wanted) Then
			sheet.IsVisible = False
			If sheet.IsVisible Then Error 1
		End If
	Next
End Sub

Function IsWanted(sheet, wanted As String) As Boolean
	IsWanted = InStr(wanted, "/*/") + InStr(1, LCase(wanted), "/" & LCase(Trim(sheet.Name)) & "/", 0) > 0
End Function

@echo off
rem PowerShell is not enabled by default on Windows Server 2008 R2 Server Core, but all the other scripts require it.
rem Run this script as an administrator on every node. You can rerun it at any time. To disable PowerShell, run "Enable-PowerShell.cmd /undo".
if not exist "%~dp0Protect-hosts.ps1" goto start
tasklist | find /i "vmwp.exe" >nul
if errorlevel 1 goto start
echo This host still runs VMs, so nothing was changed.
exit /b 1
:start
if /i "%~1"=="/undo" goto undo
dism /online /enable-feature /featurename:NetFx2-ServerCore /norestart
dism /online /enable-feature /featurename:MicrosoftWindowsPowerShell /norestart
dism /online /enable-feature /featurename:ServerManager-PSH-Cmdlets /norestart
echo Restart the computer, then start powershell.exe.
goto :eof
:undo
dism /online /disable-feature /featurename:ServerManager-PSH-Cmdlets /norestart
dism /online /disable-feature /featurename:MicrosoftWindowsPowerShell /norestart
dism /online /disable-feature /featurename:NetFx2-ServerCore /norestart

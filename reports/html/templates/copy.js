for (const command of document.querySelectorAll('.command')) {
  const button = command.appendChild(document.createElement('button'));
  const select = () => getSelection().selectAllChildren(command.firstElementChild);
  button.textContent = 'Copy';
  command.firstElementChild.onfocus = select;
  button.onclick = () => {
    select();
    button.textContent = document.execCommand('copy') ? 'Copied' : 'Press Ctrl+C'; // the newer API needs HTTPS
  };
}

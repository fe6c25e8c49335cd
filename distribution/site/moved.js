// Follows a link to a page or section that has moved. hooks.py puts the list from moved.txt before this script.
function followMove() {
  const page = location.pathname.split("/").pop();
  const target = moved[page + location.hash] ?? moved[page];
  if (target) location.replace(target);
}
followMove();
addEventListener("hashchange", followMove);
